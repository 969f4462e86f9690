using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>What lockd logs. The numbers are stable: alerts may refer to them.</summary>
internal static partial class Log
{
    [LoggerMessage(
        EventId = 4201,
        Level = LogLevel.Information,
        Message = "Serving lock space {Space} as member {Member}; other members reach it at {Endpoint}, clients at {Socket}")]
    public static partial void Serving(ILogger logger, string space, ulong member, string endpoint, string socket);

    [LoggerMessage(
        EventId = 4202,
        Level = LogLevel.Debug,
        Message = "Session {Session} of process {ProcessId} opened in {Space}")]
    public static partial void SessionOpened(ILogger logger, ulong session, int processId, string space);

    [LoggerMessage(
        EventId = 4203,
        Level = LogLevel.Warning,
        Message = "Session {Session} of process {ProcessId} lost its connection ({Reason}) and holds {Locks} locks; they are "
            + "released when the process releases them or exits")]
    public static partial void SessionBroken(ILogger logger, ulong session, int processId, string reason, int locks);

    [LoggerMessage(
        EventId = 4204,
        Level = LogLevel.Debug,
        Message = "Session {Session} of process {ProcessId} closed ({Reason}); {Locks} locks released")]
    public static partial void SessionClosed(ILogger logger, ulong session, int processId, string reason, int locks);

    [LoggerMessage(EventId = 4205, Level = LogLevel.Warning, Message = "Refused a client, process {ProcessId}: {Reason}")]
    public static partial void ClientRefused(ILogger logger, int processId, string reason);

    [LoggerMessage(EventId = 4206, Level = LogLevel.Error, Message = "A session failed with an internal error")]
    public static partial void SessionFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4207, Level = LogLevel.Error, Message = "Accepting a client failed; retrying")]
    public static partial void AcceptFailed(ILogger logger, Exception exception);

    [LoggerMessage(
        EventId = 4208,
        Level = LogLevel.Error,
        Message = "Lock space {Space} has ended: {Reason}; all sessions are dropped, restart lockd")]
    public static partial void SpaceEnded(ILogger logger, string space, string reason);

    [LoggerMessage(EventId = 4209, Level = LogLevel.Information, Message = "Leaving: {Signal}")]
    public static partial void Leaving(ILogger logger, string signal);

    [LoggerMessage(EventId = 4210, Level = LogLevel.Critical, Message = "lockd can't start: {Reason}")]
    public static partial void CannotStart(ILogger logger, string reason);

    [LoggerMessage(
        EventId = 4212,
        Level = LogLevel.Warning,
        Message = "Process {ProcessId} is gone and leaves {Orphans} orphans in lock space {Space}: they block others until a client of "
            + "this lockd adopts them")]
    public static partial void OrphansLeft(ILogger logger, int processId, int orphans, string space);

    [LoggerMessage(
        EventId = 4213,
        Level = LogLevel.Information,
        Message = "Asked to leave, but clients hold locks or have left orphans: staying until they are released; 'clusterctl drain NODE --wait' lists their owners")]
    public static partial void Stays(ILogger logger);

    [LoggerMessage(EventId = 4214, Level = LogLevel.Error, Message = "Watching for a drain failed; lockd stays until it is stopped")]
    public static partial void DepartureFailed(ILogger logger, Exception exception);

    [LoggerMessage(
        EventId = 4215,
        Level = LogLevel.Warning,
        Message = "Process {ProcessId} has not released its lost locks in lock space {Space}; this clusterd does not track "
            + "holders, so others may get them")]
    public static partial void NotGivenUp(ILogger logger, int processId, string space);

    [LoggerMessage(
        EventId = 4216,
        Level = LogLevel.Warning,
        Message = "Process {ProcessId} has not released its lost locks in lock space {Space}; the lock space waits until it "
            + "exits, or releases them through the next lockd")]
    public static partial void HolderRemains(ILogger logger, int processId, string space);

    [LoggerMessage(
        EventId = 4217,
        Level = LogLevel.Warning,
        Message = "Failed to {Verb} process {ProcessId} as a holder in lock space {Space}: {Problem}")]
    public static partial void HolderCallFailed(ILogger logger, string verb, int processId, string space, string problem);

    [LoggerMessage(
        EventId = 4218,
        Level = LogLevel.Information,
        Message = "Process {ProcessId} has released the locks that it held through the former member {Member}")]
    public static partial void FormerHolderReleased(ILogger logger, int processId, ulong member);

    [LoggerMessage(
        EventId = 4219,
        Level = LogLevel.Warning,
        Message = "Refused a lock to process {ProcessId}: {Reason}; such refusals are logged every 10 s at most")]
    public static partial void LimitReached(ILogger logger, int processId, string reason);

    [LoggerMessage(
        EventId = 4220,
        Level = LogLevel.Warning,
        Message = "An operator has ended session {Session} of process {ProcessId} in lock space {Space}; its {Locks} locks are "
            + "released when the process releases them or exits")]
    public static partial void SessionEndedByOperator(ILogger logger, ulong session, int processId, string space, int locks);

    [LoggerMessage(EventId = 4351, Level = LogLevel.Information, Message = "Leaving lock space {Space}: {Reason}")]
    public static partial void LeavingSpace(ILogger logger, string space, string reason);

    [LoggerMessage(
        EventId = 4352,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, which a client asked for, can't be served: {Reason}")]
    public static partial void SpaceRejected(ILogger logger, string space, string reason);

    [LoggerMessage(
        EventId = 4368,
        Level = LogLevel.Error,
        Message = "Lock space {Space} has ended: {Reason}; its sessions are dropped, and the other lock spaces go on")]
    public static partial void SpaceExpelled(ILogger logger, string space, string reason);

    [LoggerMessage(
        EventId = 4353,
        Level = LogLevel.Warning,
        Message = "Can't note the joined lock spaces beside {Socket}, so --max-spaces may refuse a replay: {Reason}")]
    public static partial void SpaceMarksFailed(ILogger logger, string socket, string reason);

    [LoggerMessage(EventId = 4221, Level = LogLevel.Information, Message = "Serving no locks until this node's drain is ended")]
    public static partial void AwaitsEndOfDrain(ILogger logger);

    [LoggerMessage(
        EventId = 4222,
        Level = LogLevel.Information,
        Message = "Released the orphans of process {ProcessId} in lock space {Space}: its PID namespace has ended")]
    public static partial void OrphansEnded(ILogger logger, int processId, string space);

    [LoggerMessage(
        EventId = 4223,
        Level = LogLevel.Warning,
        Message = "Lock space {Space} will wait for this node if it falls silent, despite silent-node=set-aside, while process "
            + "{ProcessId} has a session in lock space {Other} that would not survive a restart of lockd")]
    public static partial void SetAsideSuspended(ILogger logger, string space, int processId, string other);

    [LoggerMessage(
        EventId = 4229,
        Level = LogLevel.Warning,
        Message = "Still waiting for {What}; see 'clusterctl status' and the log of clusterd")]
    public static partial void StillWaiting(ILogger logger, string what);

    [LoggerMessage(EventId = 4211, Level = LogLevel.Information, Message = "Connecting to the daemon at {Socket}")]
    public static partial void Connecting(ILogger logger, string socket);
}
