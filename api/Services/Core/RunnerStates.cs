namespace Cluster.Api.Supervision;

/// <summary>What a supervisor knows of its node's claim on a service. Only a confirmed claim allows a start (S11).</summary>
internal enum ClaimState
{
    /// <summary>The resources were probed as on a standby. They are probed again if the node turns out to hold it.</summary>
    None,

    /// <summary>This supervisor or a former one has sent a claim, and the log has not confirmed it to this process.</summary>
    Sent,

    /// <summary>The log has confirmed it to this process, which has sent no release since.</summary>
    Confirmed,

    /// <summary>A release was sent. It may take effect until a later report is accepted.</summary>
    Releasing,
}

/// <summary>Why a service is not to run on this node.</summary>
internal enum StopReason
{
    None,

    /// <summary>It is not stopped either.</summary>
    Unmanaged,

    /// <summary>The node is drained, stops its supervisor for good, or is not among the service's nodes.</summary>
    NodeExcluded,
    Ordered,
    GaveUp,
    Unmet,

    /// <summary>A service from which it is kept apart is on this node.</summary>
    Apart,

    /// <summary>It has not started here, and another node has a copy that an operator has made.</summary>
    CopyElsewhere,
    Moves,
    HeldElsewhere,
}

/// <summary>How far a supervisor that stops for good has got with its look for a copy of an unmanaged service.</summary>
internal enum LastLook
{
    NotBegun,

    /// <summary>It probes, or the log does not have the copy that it has found yet.</summary>
    UnderWay,
    Done,
}

/// <summary>Where the resources on this node come from, which decides whether their failed stop is worth a fence.</summary>
internal enum CopyOrigin
{
    Found,

    /// <summary>They were only found, and stop neither here nor on another node.</summary>
    FoundEverywhere,

    /// <summary>They were started here, or have run here alone.</summary>
    Own,
}
