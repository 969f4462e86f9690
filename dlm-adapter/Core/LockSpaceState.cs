namespace Cluster.Locks.Mastering;

/// <summary>Where a member of a lock space stands.</summary>
public enum LockSpaceState
{
    /// <summary>Between two generations, or before the first. What depends on nobody who departed goes on, if the generation before was recovered.</summary>
    Stopped,

    /// <summary>The new generation has started; masters and locks are being sorted out.</summary>
    Recovering,

    /// <summary>Requests are served (while the lease holds).</summary>
    Granting,

    /// <summary>The stay is over. Everything was reported lost; nothing more happens.</summary>
    Ended,
}
