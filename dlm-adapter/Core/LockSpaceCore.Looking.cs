namespace Cluster.Locks.Mastering;

/// <content>What this member masters, for people to look at.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>How many of the resources mastered here have somebody waiting for them.</summary>
    public int ContendedCount => _table.ContendedCount;

    /// <inheritdoc cref="LockTable.LookAt(ResourceName, int, List{ResourceView})"/>
    public void LookAt(ResourceName root, int limit, List<ResourceView> into) => _table.LookAt(root, limit, into);

    /// <inheritdoc cref="LockTable.LookAt(bool, IReadOnlyList{ResourceName}?, int, List{ResourceView})"/>
    public IReadOnlyList<ResourceName>? LookAt(bool onlyContended, IReadOnlyList<ResourceName>? after, int limit, List<ResourceView> into) =>
        _table.LookAt(onlyContended, after, limit, into);

    /// <summary>Adds the locks that must change before one that waits can be granted.</summary>
    public void CopyBlockers(LockId waiter, List<LockId> into) => _table.CopyBlockers(waiter, into);
}
