using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.PlugIns;

/// <summary>What operators read of the plug-ins' process.</summary>
internal static partial class PlugInLog
{
    [LoggerMessage(5221, LogLevel.Information, "third-party fencing plug-ins are loaded by process {Process}: {PlugIns}")]
    public static partial void Loaded(ILogger log, int process, string plugIns);

    [LoggerMessage(5222, LogLevel.Warning, "fencing plug-in output: {Line}")]
    public static partial void Said(ILogger log, string line);

    [LoggerMessage(5223, LogLevel.Warning, "fencing plug-ins printed {Lines} more lines within a minute, which were not logged")]
    public static partial void LeftOut(ILogger log, int lines);

    [LoggerMessage(
        5224,
        LogLevel.Error,
        "the fencing plug-in process has exited: {How}. Actions in progress, with unknown outcome: {AtWork}. The process restarts when a plug-in is needed")]
    public static partial void Ended(ILogger log, string how, string atWork);

    [LoggerMessage(
        5225,
        LogLevel.Error,
        "the fencing plug-in '{PlugIn}' is still running {Seconds:0.###} s after its deadline, so the plug-in process is killed. Report it to its author")]
    public static partial void Forced(ILogger log, string plugIn, double seconds);

    [LoggerMessage(
        5226,
        LogLevel.Error,
        "the fencing plug-in process {Process} was killed but has not exited within {Seconds:0.###} s: it probably waits for a hung disk. The devices that it was using stay busy until it exits; a new process serves all others")]
    public static partial void Lingers(ILogger log, int process, double seconds);
}
