namespace Cluster.Api.Server.Journal;

/// <summary>The lines that <see cref="JournalLog"/> writes.</summary>
internal enum JournalKind
{
    NodeSuspected,
    NodeReturned,
    NodeDown,
    NodeFenced,
    NodeRejoined,
    NodeJoined,
    NodeLeft,
    FenceAttemptFailed,
    FenceHeld,
    QuorumLost,
    QuorumRegained,
    QuorumReached,

    /// <summary>A lock space stopped because a member's node is down.</summary>
    SpaceBlocked,

    /// <summary>A lock space stopped for any other change of its members.</summary>
    SpaceStopped,
    SpaceRunning,
    EventsMissed,
}
