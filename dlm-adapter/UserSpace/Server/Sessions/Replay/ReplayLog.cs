using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>What lockd logs about sessions that are resumed. The numbers are stable.</summary>
internal static partial class ReplayLog
{
    [LoggerMessage(
        4300, LogLevel.Information, "Session {Session} of process {ProcessId} lost its connection ({Reason}); it may resume")]
    public static partial void Suspended(ILogger logger, ulong session, int processId, string reason);

    [LoggerMessage(
        4301, LogLevel.Information, "Session {Session} of process {ProcessId} resumed in {Space} with {Locks} locks")]
    public static partial void Resumed(ILogger logger, ulong session, int processId, string space, int locks);

    [LoggerMessage(4302, LogLevel.Warning, "Refused the replay of process {ProcessId} in lock space {Space}: {Reason}")]
    public static partial void Refused(ILogger logger, int processId, string space, string reason);

    [LoggerMessage(
        4303, LogLevel.Information, "{Sessions} sessions keep their locks, and wait up to {Seconds} s for the next lockd")]
    public static partial void HandingOver(ILogger logger, int sessions, double seconds);

    [LoggerMessage(4304, LogLevel.Warning, "Cannot use {Path}: {Problem}; locks may not survive a restart of lockd")]
    public static partial void FileFailed(ILogger logger, string path, string problem);

    [LoggerMessage(
        4305, LogLevel.Warning, "Locks in {Space} do not survive a restart of lockd until all its members are upgraded")]
    public static partial void Barred(ILogger logger, string space);

    [LoggerMessage(
        4306,
        LogLevel.Warning,
        "{Orphans} orphans in {Space} are kept for the next lockd; the lock space waits for that as for process {ProcessId}")]
    public static partial void OrphansHandedOver(ILogger logger, int orphans, string space, int processId);

    [LoggerMessage(4307, LogLevel.Information, "Restored {Orphans} orphans of the former lockd in {Space}")]
    public static partial void OrphansRestored(ILogger logger, int orphans, string space);

    [LoggerMessage(4308, LogLevel.Warning, "{Orphans} orphans of the former lockd in {Space} are lost: {Reason}")]
    public static partial void OrphansLost(ILogger logger, int orphans, string space, string reason);

    [LoggerMessage(4309, LogLevel.Warning, "Lock space {Space} waits until this lockd has restored its orphans: {Reason}")]
    public static partial void OrphansWait(ILogger logger, string space, string reason);

    [LoggerMessage(
        4310,
        LogLevel.Information,
        "Restored {Locks} locks of process {ProcessId} in {Space} as session {Session}; they are in doubt until it returns")]
    public static partial void InDoubt(ILogger logger, int locks, int processId, string space, ulong session);

    [LoggerMessage(4311, LogLevel.Warning, "The locks of process {ProcessId} in {Space} are not restored: {Reason}")]
    public static partial void NotRestored(ILogger logger, int processId, string space, string reason);

    [LoggerMessage(
        4312,
        LogLevel.Warning,
        "Cannot record grants in {Path}: {Problem}; after a restart of lockd, the lock space will wait for each holder")]
    public static partial void GrantsNotRecorded(ILogger logger, string path, string problem);

    [LoggerMessage(
        4313,
        LogLevel.Warning,
        "The record of grants in {Space} is damaged, incomplete or out of date; the lock space waits for each former holder")]
    public static partial void GrantsDiscarded(ILogger logger, string space);

    [LoggerMessage(4314, LogLevel.Warning, "Lock space {Space} waits until this lockd has restored its locks: {Reason}")]
    public static partial void HoldersWait(ILogger logger, string space, string reason);

    [LoggerMessage(4315, LogLevel.Warning, "Process {ProcessId} has lost a lock in generation {Generation} of {Space}: {Reason}")]
    public static partial void LockRefused(ILogger logger, int processId, ulong generation, string space, string reason);
}
