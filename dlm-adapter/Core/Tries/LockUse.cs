namespace Cluster.Locks.Mastering;

/// <summary>What a member reports of its lock that was in the way of a try. The numbers are part of the protocol.</summary>
public enum LockUse : byte
{
    /// <summary>Its user can't be asked.</summary>
    Unknown,

    /// <summary>A user holds or awaits it in a mode that excludes the try.</summary>
    InUse,

    /// <summary>It was released or converted down, and its master will learn that.</summary>
    Unused,
}
