using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.PlugIns;

/// <summary>What operators read of the plug-ins' process.</summary>
internal static partial class PlugInLog
{
    [LoggerMessage(5221, LogLevel.Information, "fencing plug-ins of others are loaded by process {Process}: {PlugIns}")]
    public static partial void Loaded(ILogger log, int process, string plugIns);

    [LoggerMessage(5222, LogLevel.Warning, "a fencing plug-in says: {Line}")]
    public static partial void Said(ILogger log, string line);

    [LoggerMessage(5223, LogLevel.Warning, "fencing plug-ins said {Lines} more lines within a minute, which were left out")]
    public static partial void LeftOut(ILogger log, int lines);

    [LoggerMessage(
        5224,
        LogLevel.Error,
        "the process of the fencing plug-ins has ended: {How}. At work were: {AtWork}. What they were doing has an unknown outcome; the process is started again when a plug-in is needed")]
    public static partial void Ended(ILogger log, string how, string atWork);

    [LoggerMessage(
        5225,
        LogLevel.Error,
        "the fencing plug-in '{PlugIn}' did not end {Seconds:0.###} s after it had to, so the process of all plug-ins is ended. Report it to its author")]
    public static partial void Forced(ILogger log, string plugIn, double seconds);

    [LoggerMessage(
        5226,
        LogLevel.Error,
        "process {Process} of the fencing plug-ins was killed and has not ended within {Seconds:0.###} s: most likely it waits for a disk that does not answer. Devices that it was at work on stay busy until it ends; a new process serves all others")]
    public static partial void Lingers(ILogger log, int process, double seconds);
}
