namespace Cluster.Locks.Eviction;

/// <summary>Deliberate faults, each of which a test must catch.</summary>
[Flags]
internal enum DeadlineMutations
{
    None = 0,

    /// <summary>Progress does not prolong a deadline.</summary>
    IgnoreProgress = 1 << 0,

    /// <summary>A holder is evicted although no request waits for its lock any more.</summary>
    EvictUnwanted = 1 << 1,

    /// <summary>The lock server's own pause counts against the holders (L3).</summary>
    CountOwnPause = 1 << 2,

    /// <summary>A lock whose waiter has gone is not watched any more, so a later waiter waits for ever.</summary>
    ForgetUnwanted = 1 << 3,
}
