namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// The locks that one node holds in one lock space. Those of one owner on one file are disjoint. Neighbours are not merged, which
/// would cost round trips: their master joins them when it reports a conflict (<c>JoinsFamilies</c>).
/// </summary>
internal sealed class HeldRanges
{
    private readonly SortedDictionary<(ulong Inode, ulong Owner), List<PlockRecord>> _byHolder = [];

    public int Count { get; private set; }

    public IEnumerable<PlockRecord> All => _byHolder.Values.SelectMany(locks => locks);

    /// <summary>True when one lock of the owner covers the range in that mode.</summary>
    public bool Contains(in PlockRecord wanted) =>
        _byHolder.TryGetValue(wanted.Holder, out List<PlockRecord>? locks)
        && CountEndingBefore(locks, wanted.Last) is int place && place < locks.Count
        && locks[place].First <= wanted.First
        && locks[place].IsExclusive == wanted.IsExclusive;

    /// <summary>A lock or an unlock replaces its owner's locks in its range.</summary>
    public RangeChange Replace(in PlockRecord by)
    {
        if (!_byHolder.TryGetValue(by.Holder, out List<PlockRecord>? locks))
        {
            _byHolder.Add(by.Holder, locks = []);
        }

        int from = CountEndingBefore(locks, by.First);
        int to = from;
        while (to < locks.Count && locks[to].First <= by.Last)
        {
            to++;
        }

        RangeChange change = new(by, locks.GetRange(from, to - from), []);
        Count -= locks.Count;
        locks.RemoveRange(from, to - from);
        if (change.Removed is [var first, ..] && first.First < by.First)
        {
            change.Remainders.Add(first with { Last = by.First - 1 });
            locks.Insert(from++, change.Remainders[^1]);
        }

        if (by.Operation == PlockOperation.Lock)
        {
            locks.Insert(from++, by);
        }

        if (change.Removed is [.., var last] && last.Last > by.Last)
        {
            change.Remainders.Add(last with { First = by.Last + 1 });
            locks.Insert(from, change.Remainders[^1]);
        }

        Count += locks.Count;
        if (locks.Count == 0)
        {
            _byHolder.Remove(by.Holder);
        }

        return change;
    }

    private static int CountEndingBefore(List<PlockRecord> locks, ulong position)
    {
        int low = 0;
        for (int high = locks.Count; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = locks[middle].Last < position ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
