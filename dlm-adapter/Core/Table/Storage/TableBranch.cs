namespace Cluster.Locks;

/// <summary>A lock's place in the tree of locks.</summary>
internal class TableBranch
{
    public TableLock? Parent;
    public int SubLocks;
}
