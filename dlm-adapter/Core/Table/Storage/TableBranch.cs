namespace Cluster.Locks;

/// <summary>A lock's place in the tree of locks.</summary>
internal sealed class TableBranch
{
    public TableLock? Parent;
    public int SubLocks;
}
