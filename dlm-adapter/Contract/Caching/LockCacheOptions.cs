namespace Cluster.Locks.Contract;

/// <summary>How many unused locks a <see cref="LockCache"/> keeps, and for how long.</summary>
public sealed record LockCacheOptions
{
    /// <summary>Beyond this many, the one that has been unused longest is released. At least 1; default 1000.</summary>
    public int MaxLocks { get; init; } = 1000;

    /// <summary>A lock that has been unused for about this long is released. Positive; default 10 s.</summary>
    public TimeSpan MaxIdle { get; init; } = TimeSpan.FromSeconds(10);

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <exception cref="ArgumentException">A limit is out of its bounds.</exception>
    internal void Check()
    {
        if (MaxLocks < 1 || MaxIdle <= TimeSpan.Zero)
        {
            throw new ArgumentException(
                $"a lock cache was given {nameof(MaxLocks)} {MaxLocks} and {nameof(MaxIdle)} {MaxIdle}; both must be positive");
        }
    }
}
