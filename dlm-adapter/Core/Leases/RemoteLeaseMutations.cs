namespace Cluster.Locks.Leases;

/// <summary>Deliberate bugs in <see cref="RemoteLease"/>, which its simulation must catch.</summary>
[Flags]
public enum RemoteLeaseMutations
{
    /// <summary>The true rules.</summary>
    None = 0,

    /// <summary>A promise may reach beyond the node's lease.</summary>
    OutlastNodeLease = 1,

    /// <summary>A promise may reach beyond the time that clusterd waits after the end of lockd.</summary>
    OutlastLinger = 2,

    /// <summary>The client's clock is taken to be as fast as the node's.</summary>
    IgnoreClockRate = 4,

    /// <summary>Locks pass on as soon as the session has stopped.</summary>
    ReleaseWhenStopped = 8,
}
