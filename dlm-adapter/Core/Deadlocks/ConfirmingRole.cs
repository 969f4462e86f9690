namespace Cluster.Locks.Mastering;

/// <summary>As what a member is asked whether an edge of a deadlock still stands, in this order.</summary>
public enum ConfirmingRole
{
    /// <summary>The member whose user waits.</summary>
    Waiter,

    /// <summary>The member of the one that has to be granted first, if there is one (<see cref="LockBlocker.Behind"/>).</summary>
    Predecessor,

    /// <summary>The resource's master.</summary>
    Master,
}
