namespace Cluster.Fencing.Watchdog;

/// <summary>Whether the watchdog is petted, and why not.</summary>
public enum PetVerdict
{
    /// <summary>It is: the node has a lease.</summary>
    HasLease,

    /// <summary>It is: nothing on the machine can hold anything.</summary>
    HoldsNothing,

    /// <summary>It is: the node has no lease, but reads a majority of its poison-pill devices, and no pill is there.</summary>
    ReadsDisks,

    /// <summary>It is not: the lease is over, and the others may be waiting for this machine to be reset.</summary>
    NoLease,

    /// <summary>It is not, and never again by this process: the node was declared down.</summary>
    LostLife,

    /// <summary>It is not: the core has not decided anything for too long.</summary>
    CoreStuck,

    /// <summary>It is not, and never again by this process: a poison pill was read.</summary>
    Poisoned,
}
