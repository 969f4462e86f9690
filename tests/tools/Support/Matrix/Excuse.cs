namespace Cluster.Tests.Support.Matrix;

/// <summary>The exceptions to L7. Each has its reason on the page of guarantees.</summary>
public enum Excuse
{
    /// <summary>No majority of the machines runs.</summary>
    NoMajority,

    /// <summary>A machine is silent, and its fence device does not answer.</summary>
    NoEvidence,

    /// <summary>A node in maintenance is silent, and the operator has asked to wait for it.</summary>
    InMaintenance,

    /// <summary>Each node that could do the work is drained or faulty, or lacks a condition.</summary>
    NoPlace,

    /// <summary>Two nodes that are equally fit to go on can't tell whose link is broken.</summary>
    TwoNodeRace,

    /// <summary>A machine lost power before its redefined fence device could report it as on.</summary>
    UnprovenDevice,

    /// <summary>Below feature level 13, lock links have no witnesses, and an absent <c>lockd</c> leaves no summary.</summary>
    OldLevel,

    /// <summary>A node failed before it had prepared for its maintenance, and the command has warned of that.</summary>
    Unprepared,

    /// <summary>All machines have booted but one, and the settings ask to wait for all.</summary>
    WaitForAll,

    /// <summary>A client lives on, and no <c>lockd</c> can start on its node to take its release.</summary>
    NoLockd,
}
