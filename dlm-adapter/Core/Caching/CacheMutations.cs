namespace Cluster.Locks.Caching;

/// <summary>Deliberate faults, each of which a test must catch.</summary>
[Flags]
internal enum CacheMutations
{
    None = 0,

    /// <summary>A lock in use goes to a second user (S8).</summary>
    LendTwice = 1 << 0,

    /// <summary>A lock serves modes that it does not cover (S8).</summary>
    ServeAnyMode = 1 << 1,

    /// <summary>Successive users get the same token (S6).</summary>
    RepeatTokens = 1 << 2,

    /// <summary>A notice for a lock in use is forgotten, so its waiter starves.</summary>
    ForgetNotices = 1 << 3,
}
