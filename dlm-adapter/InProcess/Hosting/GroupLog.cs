using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>The log messages of <see cref="GroupDuties"/>.</summary>
internal static partial class GroupLog
{
    [LoggerMessage(
        EventId = 4113,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: generation {Generation} stopped ({Reason})")]
    public static partial void LogStopped(this ILogger logger, string space, ulong member, ulong generation, string reason);

    [LoggerMessage(
        EventId = 4114,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: generation {Generation} started with {Members} members, "
            + "{Departed} departed; recovering")]
    public static partial void LogStarted(
        this ILogger logger, string space, ulong member, ulong generation, int members, int departed);

    [LoggerMessage(
        EventId = 4115,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: recovered generation {Generation}")]
    public static partial void LogRecovered(this ILogger logger, string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4116,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: all members have recovered generation {Generation}")]
    public static partial void LogReady(this ILogger logger, string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4117,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: acknowledging generation {Generation} failed; trying again")]
    public static partial void LogAcknowledgeFailed(
        this ILogger logger, Exception exception, string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4119,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: leaving the group failed; "
            + "its daemon removes it when this process exits")]
    public static partial void LogLeaveFailed(this ILogger logger, Exception exception, string space, ulong member);

    [LoggerMessage(
        EventId = 4120,
        Level = LogLevel.Critical,
        Message = "Lock space {Space}, member {Member}: a background task failed; the lock space ends for this process")]
    public static partial void LogLoopFailed(this ILogger logger, Exception exception, string space, ulong member);

    [LoggerMessage(
        EventId = 4122,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: {What}")]
    public static partial void LogDraining(this ILogger logger, string space, ulong member, string what);
}
