namespace Cluster.Locks.Mastering;

/// <summary>A sub-lock's place in a tree. Its route is the one of the tree's root, whose name stands for the whole tree.</summary>
internal sealed class LocalBranch(ResourceName name, LocalLock parent)
{
    /// <summary>The resource's name below the one of the parent.</summary>
    public readonly ResourceName Name = name;

    public readonly ulong ParentNumber = parent.Number;

    /// <summary>1 for a lock on the root.</summary>
    public readonly int Depth = (parent.Branch?.Depth ?? 1) + 1;

    /// <summary>Null once its user has given it up.</summary>
    public LocalLock? Parent = parent;
}
