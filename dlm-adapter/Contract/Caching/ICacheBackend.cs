namespace Cluster.Locks.Contract;

/// <summary>What a <see cref="LockCache"/> needs of a lock manager beyond <see cref="ILockSpace"/>.</summary>
internal interface ICacheBackend
{
    /// <summary>The lock server is short of room, and asks to keep only this percentage of the unused locks.</summary>
    event Action<int>? Pressure;

    /// <summary>Why no cache can be used; null if one can.</summary>
    string? CacheRefusal { get; }

    /// <summary>The space is not lost, and the node's lease is known to run at this moment (S2). Takes no lock.</summary>
    bool HoldsLease { get; }

    /// <summary>Brings <see cref="HoldsLease"/> up to date, and has the master reserve tokens for an exclusive lock.</summary>
    /// <returns>The first token; none if <paramref name="tokens"/> is 0, or they were not reserved in time.</returns>
    Task<FencingToken> RenewAsync(HeldLock held, int tokens, TimeSpan timeout, CancellationToken cancellation);
}
