namespace Cluster.Simulation.Worlds;

/// <summary>What kind of story a seed tells.</summary>
internal enum SeedClass
{
    /// <summary>Any faults, then recovery: safety, L1, L2.</summary>
    Swarm,

    /// <summary>Only stalls, one at a time: L3.</summary>
    Stalls,

    /// <summary>Only one broken link at a time: L3 again, as a broken link is no dead node.</summary>
    Links,

    /// <summary>No faults at all: nobody is ever declared down.</summary>
    Quiet,

    /// <summary>Nodes come, go, are replaced, drained and changed, beside any other faults.</summary>
    Shifts,

    /// <summary>Two voters in two-node mode, perhaps with an arbiter or a learner, and any faults.</summary>
    TwoNodes,

    /// <summary>Two-node mode with a single failure at a time: one side always lives and goes on.</summary>
    Standoffs,

    /// <summary>Wait-for-all: the whole cluster goes down and comes back with nodes missing.</summary>
    ColdStarts,

    /// <summary>Up to 200 members, most of them learners; few faults.</summary>
    Many,

    /// <summary>One lock manager at a time hangs, is cut off, or ends before its clients: S3, L3, L4.</summary>
    MemberFaults,

    /// <summary>Entries stop while heartbeats flow: L3, L4.</summary>
    LogStalls,

    /// <summary>Faults of lock managers beside any others: safety, L1, L2.</summary>
    MemberSwarm,

    /// <summary>One orderly restart of a daemon at a time: L3 within its grace, L2 beyond it.</summary>
    Restarts,

    /// <summary>One <see cref="Disturbance"/> at a time: L5 within the tolerance, L2 beyond it.</summary>
    Disturbances,
}
