using Slot = Cluster.Locks.IntervalNode.Slot;

namespace Cluster.Locks;

/// <summary>
/// Finds ranges that overlap another, each in logarithmic time. A B+ tree by first position, in which each child is annotated
/// with its greatest last position. Wide nodes, because among 100,000 ranges cache misses cost more than comparisons.
/// </summary>
/// <remarks>
/// A node is removed when it is empty, and never merged. The depth is then logarithmic in the number of insertions.
/// </remarks>
internal sealed class IntervalTree
{
    private IntervalNode _root = new(isLeaf: true);

    public bool IsEmpty => _root.Slots.IsEmpty;

    public IntervalNode Root => _root;

    public void Add(RangeEntry added)
    {
        if (Add(_root, new Slot(added.Range.First, added.Key, added.Range.Last, added)) is { } upper)
        {
            var root = new IntervalNode(isLeaf: false);
            root.Insert(0, _root.Summarize());
            root.Insert(1, upper.Summarize());
            _root = root;
        }
    }

    public void Remove(RangeEntry removed)
    {
        Remove(_root, removed.Range, removed.Key);
        while (_root is { IsLeaf: false, Slots.Length: 1 })
        {
            _root = _root.Slots[0].Child;
        }
    }

    /// <summary>The next entry that overlaps the range, by first position and key; null when there is none.</summary>
    /// <param name="range">What to overlap.</param>
    /// <param name="after">The previous result; null for the first.</param>
    public RangeEntry? Next(LockRange range, RangeEntry? after) => Next(_root, range, after?.Range.First ?? 0, after?.Key ?? 0);

    /// <summary>Of the entries that end before a position, the greatest last position.</summary>
    public ulong? LastBefore(ulong position) => LastBefore(_root, position);

    /// <summary>Of the entries that begin after a position, the least first position.</summary>
    public ulong? FirstAfter(ulong position) => FirstAfter(_root, position);

    private static IntervalNode? Add(IntervalNode node, in Slot added)
    {
        int at = node.CountUpTo(added.First, added.Key);
        if (node.IsLeaf)
        {
            return node.Insert(at, added);
        }

        if (at == 0)
        {
            node.Slots[0].First = added.First;
            node.Slots[0].Key = added.Key;
            at = 1;
        }

        ref Slot slot = ref node.Slots[at - 1];
        if (Add(slot.Child, added) is not { } upper)
        {
            slot.Last = Math.Max(slot.Last, added.Last);
            return null;
        }

        slot.Last = slot.Child.FindLast();
        return node.Insert(at, upper.Summarize());
    }

    private static void Remove(IntervalNode node, LockRange range, long key)
    {
        int at = node.CountUpTo(range.First, key) - 1;
        Invariant.Check(at >= 0 && (!node.IsLeaf || node.Slots[at].Key == key), "only a range that was added is removed");
        ref Slot slot = ref node.Slots[at];
        if (!node.IsLeaf)
        {
            Remove(slot.Child, range, key);
        }

        if (node.IsLeaf || slot.Child.Slots.IsEmpty)
        {
            node.RemoveAt(at);
        }
        else if (slot.Last == range.Last)
        {
            slot.Last = slot.Child.FindLast();
        }
    }

    private static RangeEntry? Next(IntervalNode node, LockRange range, ulong afterFirst, long afterKey)
    {
        Span<Slot> slots = node.Slots;
        for (int at = 0; at < slots.Length && slots[at].First <= range.Last; at++)
        {
            if (slots[at].Last < range.First)
            {
                continue;
            }

            if (node.IsLeaf)
            {
                if (slots[at].IsAfter(afterFirst, afterKey))
                {
                    return (RangeEntry)slots[at].Item;
                }
            }
            else if ((at + 1 == slots.Length || slots[at + 1].IsAfter(afterFirst, afterKey))
                && Next(slots[at].Child, range, afterFirst, afterKey) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static ulong? LastBefore(IntervalNode node, ulong position)
    {
        ulong? greatest = null;
        Span<Slot> slots = node.Slots;
        for (int at = 0; at < slots.Length && slots[at].First < position; at++)
        {
            ulong? last = slots[at].Last < position ? slots[at].Last : node.IsLeaf ? null : LastBefore(slots[at].Child, position);
            greatest = greatest is null || last > greatest ? last : greatest;
        }

        return greatest;
    }

    private static ulong? FirstAfter(IntervalNode node, ulong position)
    {
        Span<Slot> slots = node.Slots;
        int at = node.CountUpTo(position, long.MaxValue);
        if (node.IsLeaf)
        {
            return at < slots.Length ? slots[at].First : null;
        }

        // The child that spans the position may have nothing after it; everything in the next one is.
        return (at > 0 ? FirstAfter(slots[at - 1].Child, position) : null)
            ?? (at < slots.Length ? FirstAfter(slots[at].Child, position) : null);
    }
}
