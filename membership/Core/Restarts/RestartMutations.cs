namespace Cluster.Membership;

/// <summary>Deliberate mistakes about restarts, like <see cref="MembershipMutations"/>. Never set in production.</summary>
[Flags]
public enum RestartMutations
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Treat a node that announced a restart like any silent one (breaks L3).</summary>
    IgnoreGrace = 1 << 0,

    /// <summary>Wait for a restarting daemon without limit (breaks L2).</summary>
    WaitWithoutLimit = 1 << 1,

    /// <summary>Let the deadlines of group members run while their daemon restarts (breaks L3).</summary>
    CountDuringRestart = 1 << 2,

    /// <summary>Take the grace for a lease (breaks S2).</summary>
    LeaseThroughGrace = 1 << 3,

    /// <summary>Take the end of the grace for evidence that the node's members have stopped (breaks S3).</summary>
    GraceEndIsEvidence = 1 << 4,

    /// <summary>Resume an incarnation that was declared down (breaks S5).</summary>
    ResumeAfterDown = 1 << 5,

    /// <summary>After a cold start, wait for a node that the cluster has switched off itself (breaks L2).</summary>
    AwaitSwitchedOff = 1 << 6,

    /// <summary>Take the vote of a drained node of three that has left (breaks L7).</summary>
    TakeRebootingVote = 1 << 7,

    /// <summary>Wait for the vote of one of two nodes that is silent in maintenance (breaks L7).</summary>
    KeepMaintainedVote = 1 << 8,

    /// <summary>Let a majority of the voters restart at once (breaks L7).</summary>
    RestartTogether = 1 << 9,

    /// <summary>Leave a node running that joins during a shutdown (breaks L7).</summary>
    IgnoreLatecomer = 1 << 10,

    /// <summary>Let the drained one of two nodes win the race (breaks L7).</summary>
    DrainedGoesFirst = 1 << 11,

    /// <summary>Let a node in maintenance fence a peer that may be running (breaks L7).</summary>
    FenceFromMaintenance = 1 << 12,

    /// <summary>Leave a restart point although the peer may continue alone (breaks S1).</summary>
    PointFromMaintenance = 1 << 13,

    /// <summary>Accept a restart point that has expired, or is of another log (breaks S1).</summary>
    TakeStalePoint = 1 << 14,

    /// <summary>Count a new daemon as in step before it has applied its own join (breaks S1).</summary>
    InStepBeforeJoin = 1 << 15,

    /// <summary>Let a node in maintenance take over from a peer that may have continued alone (breaks S1).</summary>
    TakeOverLate = 1 << 16,

    /// <summary>Continue without a peer in maintenance as soon as its lease is over (breaks S1).</summary>
    LeaveBehindEarly = 1 << 17,

    /// <summary>Go on answering as one of two nodes whose disk hangs (breaks L7).</summary>
    NeverRetreat = 1 << 18,

    /// <summary>Fall silent for a hung disk although the peer can't continue (breaks L7).</summary>
    RetreatInVain = 1 << 19,

    /// <summary>Exit after leaving, although members need the vote (breaks L3).</summary>
    ExitWithVote = 1 << 20,

    /// <summary>Exit after the wait without handing the vote over (breaks L3).</summary>
    KeepVote = 1 << 21,

    /// <summary>Do not record which nodes a leave has stranded (breaks L3).</summary>
    ForgetStranded = 1 << 22,

    /// <summary>Do not fence a stranded node, although it is in a group (breaks L2).</summary>
    SpareStrandedHolder = 1 << 23,

    /// <summary>Count as stranded after quorum has returned (breaks L2).</summary>
    StayStranded = 1 << 24,

    /// <summary>As one of two nodes, give the leave up before the peer is back or fenced (breaks L7).</summary>
    StopWithoutPeer = 1 << 25,

    /// <summary>Go on sending as a deaf one of two nodes that stops, so that the peer never has its turn (breaks L7).</summary>
    SpeakWhileStopping = 1 << 30,

    /// <summary>Wait for ever for a start or stop that no supervisor finishes (breaks L7).</summary>
    KeepAbandonedService = 1 << 26,

    /// <summary>Leave the target of a failed drill off (breaks L7).</summary>
    LeaveDrilledOff = 1 << 27,

    /// <summary>Store the right to continue alone while the end of the maintenance can still commit (breaks S1).</summary>
    PointBeforeCommit = 1 << 29,
}
