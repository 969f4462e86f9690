namespace Cluster.Locks;

/// <content>For grants that are made ahead of the table.</content>
public sealed partial class LockTable
{
    /// <summary>True when the root is here and no lock is on it, in any queue.</summary>
    public bool IsIdle(ResourceName root) => _roots.Find(root) is >= 0 and int place && _roots[place].IsIdle;
}
