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
}
