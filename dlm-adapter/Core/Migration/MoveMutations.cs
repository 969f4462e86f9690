namespace Cluster.Locks.Mastering;

/// <summary>
/// Deliberate faults in where a member takes its locks to be, so that a test can show that its checker sees them.
/// </summary>
[Flags]
internal enum MoveMutations
{
    None = 0,

    /// <summary>Take the sender of a move that was given up for the master, however late its message is (S8).</summary>
    TrustLateMoves = 1 << 0,

    /// <summary>After a move, expect every answer from the new master, also for a request that went to a third member.</summary>
    RedirectAllRequests = 1 << 1,

    /// <summary>
    /// Take part in a move while recovering, and leave the requests that await their repeat with the former master.
    /// </summary>
    MoveWhileRecovering = 1 << 2,

    /// <summary>Take part in a second move of a tree before the end of the first is known.</summary>
    OverlapMoves = 1 << 3,

    /// <summary>Take the refusal of a request's first copy for that of its repeat.</summary>
    TrustEarlierRefusal = 1 << 4,

    /// <summary>Move trees although a member lacks <see cref="Abilities.ExactRoutes"/>.</summary>
    MoveBesideReleased = 1 << 5,
}
