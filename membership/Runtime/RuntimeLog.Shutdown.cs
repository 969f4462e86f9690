using Microsoft.Extensions.Logging;

namespace Cluster.Runtime;

/// <content>The shutdown of the whole cluster.</content>
internal static partial class RuntimeLog
{
    [LoggerMessage(1140, LogLevel.Information, "Still voting, so that the remaining nodes can release their locks and leave")]
    public static partial void StillVoting(ILogger logger);

    [LoggerMessage(
        1141,
        LogLevel.Warning,
        "Handed its vote over, because other nodes keep running. Until nodes rejoin, quorum needs a majority of: {Voters}")]
    public static partial void HandedVoteOver(ILogger logger, string voters);

    [LoggerMessage(
        1142,
        LogLevel.Warning,
        "Exiting although other nodes have not left, and lose quorum: start those first next time, or they may be fenced")]
    public static partial void AbandonsMembers(ILogger logger);

    [LoggerMessage(
        1143,
        LogLevel.Information,
        "Stopping without quorum: the nodes that left before know that this node holds nothing, and will not fence it")]
    public static partial void StopsStranded(ILogger logger);
}
