namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Keeps a range lock for each lock in the ledger. The ledger changes first and at once. The range locks follow, and the old
/// ones go only when their remainders are granted: a byte that stays locked is never free in between.
/// </summary>
internal sealed class Covers(RangeMember ranges, PosixMutation mutation)
{
    private readonly Dictionary<(ulong Inode, ulong Owner), Cover> _covers = [];

    // Until the recovery ends, another node may still serve the former generation, with locks that are gone here.
    private List<Cover>? _awaitRecovery = [];

    public void Restore(in PlockRecord held) => CoverOf(held).Locks.Add(held.First, ranges.Restore(held));

    /// <summary>Settles a record that has changed the ledger before this generation.</summary>
    public void Settle(PendingRecord pending) => Advance(CoverOf(pending.Record), pending);

    public void Follow(in RangeChange change, PendingRecord? cause)
    {
        Cover cover = CoverOf(change.By);
        foreach (PlockRecord removed in change.Removed)
        {
            cover.Locks.Remove(removed.First, out LockId id);
            cover.Retired.Add(id);
        }

        if (Mutants.IsOn(mutation, PosixMutation.ReleasedBeforeRemainders) && _awaitRecovery is null && cover.Taking == 0)
        {
            ReleaseRetired(cover);
        }

        foreach (PlockRecord remainder in change.Remainders)
        {
            cover.Taking++;
            cover.Locks.Add(remainder.First, ranges.Lock(remainder with { Waits = false }, status =>
            {
                Invariant.Check(status == LockStatus.Granted, "no other owner holds a part of this owner's lock");
                cover.Taking--;
                Advance(cover);
            }));
        }

        if (change.By.Operation == PlockOperation.Lock)
        {
            cover.Locks.Add(change.By.First, cause!.Lock);
        }

        Advance(cover, cause);
    }

    public void OnRecovered()
    {
        List<Cover> waiting = _awaitRecovery!;
        _awaitRecovery = null;
        waiting.ForEach(cover => Advance(cover));
    }

    private Cover CoverOf(in PlockRecord record)
    {
        if (!_covers.TryGetValue(record.Holder, out Cover? cover))
        {
            _covers.Add(record.Holder, cover = new Cover(record.Holder));
        }

        return cover;
    }

    private void Advance(Cover cover, PendingRecord? unsettled = null)
    {
        if (unsettled is not null)
        {
            cover.Unsettled.Add(unsettled);
        }

        if (Mutants.IsOn(mutation, PosixMutation.UnlockAnsweredEarly))
        {
            unsettled?.IsSettled = true;
        }

        _awaitRecovery?.Add(cover);
        if (_awaitRecovery is not null || cover.Taking > 0)
        {
            return;
        }

        ReleaseRetired(cover);
        if (cover.Releasing > 0)
        {
            return;
        }

        cover.Unsettled.ForEach(each => each.IsSettled = true);
        cover.Unsettled.Clear();
        if (cover.Locks.Count == 0)
        {
            _covers.Remove(cover.Holder);
        }
    }

    private void ReleaseRetired(Cover cover)
    {
        foreach (LockId id in cover.Retired)
        {
            cover.Releasing++;
            ranges.Release(id, () =>
            {
                cover.Releasing--;
                Advance(cover);
            });
        }

        cover.Retired.Clear();
    }

    /// <summary>The range locks of one owner on one file.</summary>
    private sealed class Cover((ulong Inode, ulong Owner) holder)
    {
        public (ulong Inode, ulong Owner) Holder => holder;

        /// <summary>By the first byte of the ledger's lock.</summary>
        public Dictionary<ulong, LockId> Locks { get; } = [];

        /// <summary>Those whose lock has left the ledger.</summary>
        public List<LockId> Retired { get; } = [];

        public List<PendingRecord> Unsettled { get; } = [];

        /// <summary>Remainders that are not granted yet.</summary>
        public int Taking { get; set; }

        /// <summary>Releases that are not confirmed yet.</summary>
        public int Releasing { get; set; }
    }
}
