namespace Cluster.Linearizability.Locks;

/// <summary>What can happen to a lock resource.</summary>
public enum LockAction
{
    /// <summary>A new lock is granted.</summary>
    Lock,

    /// <summary>A held lock gets another mode.</summary>
    Convert,

    /// <summary>The holder gives its lock up.</summary>
    Unlock,

    /// <summary>
    /// The holder is gone, and so is its lock. Called when that may be at the earliest, never answered: nobody knows when the
    /// others learn of it.
    /// </summary>
    Lose,

    /// <summary>
    /// The resource's master is gone and another one rebuilds it from what the holders know. Never answered. It matters only to
    /// the value block.
    /// </summary>
    Rebuild,
}
