namespace Cluster.Locks;

/// <summary>The immediate answer to an operation on the table. Anything but <see cref="Accepted"/> changed nothing.</summary>
public enum LockCallResult : byte
{
    /// <summary>Taken on.</summary>
    Accepted = 0,

    /// <summary>No such lock: never requested here, released, or its request failed.</summary>
    NotFound = 1,

    /// <summary>
    /// Another operation on this lock has not completed (wait for its completion or cancel it); for a cancel: there is nothing to
    /// cancel.
    /// </summary>
    Busy = 2,

    /// <summary>
    /// The flags do not fit the operation or the modes (see <see cref="LockFlags"/>), or a value block has another size than the
    /// lock space's.
    /// </summary>
    InvalidArgument = 3,

    /// <summary>
    /// The lock that was named as parent is not there, is not granted yet, or is somebody else's; or the new one is to outlive its
    /// owner, and the parent is not.
    /// </summary>
    InvalidParent = 4,

    /// <summary>The tree of resources would be deeper than <see cref="LockTableOptions.MaxDepth"/>.</summary>
    TooDeep = 5,

    /// <summary>The lock has sub-locks: give those up first (<see cref="LockTable.UnlockSubLocks"/>).</summary>
    HasSubLocks = 6,

    /// <summary>There are as many locks as <see cref="LockTableOptions.MaxLocks"/> allows.</summary>
    OutOfResources = 7,
}
