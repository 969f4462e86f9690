using Microsoft.Extensions.Logging;

namespace Cluster.Runtime;

/// <content>Stalls of the replicated log.</content>
internal static partial class RuntimeLog
{
    [LoggerMessage(1090, LogLevel.Warning, "The replicated log is stalled: {Stall}. 'clusterctl status' shows what to do")]
    public static partial void LogStalled(ILogger logger, string stall);

    [LoggerMessage(1091, LogLevel.Information, "The stall of the replicated log has ended, or its leader has changed")]
    public static partial void LogStallEnded(ILogger logger);

    [LoggerMessage(1092, LogLevel.Information, "A revert of this machine would go unnoticed. Can't read {Log}: {Problem}")]
    public static partial void RevertsUnseen(ILogger logger, string log, string problem);
}
