using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>What this member masters and waits for, for people to look at.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>Numbers for status and metrics.</summary>
    public LockSpaceCounters Counters => new(
        _requester.LockCount,
        _table.ResourceCount,
        _table.LockCount,
        _directory.Count,
        _master.DeferredCount,
        _table.Grants,
        _channel.MessagesSent,
        _channel.MessagesReceived,
        _search.Searches,
        _search.Deadlocks,
        _mover.TreesGiven,
        _mover.TreesTaken,
        _mover.TreesMoving);

    /// <summary>Its locks, resources and directory entries. Any thread may read it, and it may lag.</summary>
    internal long EntryCount => (long)_requester.LockCount + _table.LockCount + _table.ResourceCount + _directory.Count;

    /// <summary>The releases that wait for a recovery or a tree's move, and what this master has deferred.</summary>
    internal int KeptOperations => _requester.KeptReleases + _master.DeferredCount;

    /// <summary>How many of the resources mastered here have somebody waiting for them.</summary>
    public int ContendedCount => _table.ContendedCount;

    /// <summary>
    /// The locks on a resource that this member masters: granted, converting, waiting, each in the order of its queue. Empty where it
    /// is not the master.
    /// </summary>
    public IReadOnlyList<(LockId Id, TableLockView View)> LocksOn(ResourceName resource) => _table.LocksOn(resource);

    /// <inheritdoc cref="LockTable.LookAt(ResourceName, int, List{ResourceView})"/>
    public void LookAt(ResourceName root, int limit, List<ResourceView> into) => _table.LookAt(root, limit, into);

    /// <inheritdoc cref="LockTable.LookAt(bool, IReadOnlyList{ResourceName}?, int, List{ResourceView})"/>
    public IReadOnlyList<ResourceName>? LookAt(bool onlyContended, IReadOnlyList<ResourceName>? after, int limit, List<ResourceView> into) =>
        _table.LookAt(onlyContended, after, limit, into);

    /// <summary>Adds the locks that must change before one that waits can be granted.</summary>
    public void CopyBlockers(LockId waiter, List<LockId> into) => _table.CopyBlockers(waiter, into);

    /// <summary>
    /// The members that hold this one up, as of the latest input. Departed members are never named, and none is after the end.
    /// Time counts only while <see cref="Tick"/> is called when <see cref="NextTick"/> is due: a gap of more than 1 s between two
    /// ticks restarts every count.
    /// </summary>
    public StalledPeers FindStalledPeers() => State == LockSpaceState.Ended ? StalledPeers.None : _watch.FindStalled();

    /// <summary>For people: what stands between now and granting; empty when nothing does.</summary>
    public string WaitsFor(MonotonicTime now) => State switch
    {
        LockSpaceState.Ended => $"nothing: this membership has ended ({EndReason})",
        LockSpaceState.Stopped when Generation == Generation.Zero => "the first start of the group",
        LockSpaceState.Stopped => $"the start of the next generation after {Generation.Value}{_recovery.DescribeDeparted()}",
        LockSpaceState.Recovering => _recovery.DescribeBarrier(),
        _ => _view.HoldsLease(now) ? _channel.DescribeSilent(now) : "a new lease for this node (without one nothing is granted)",
    };
}
