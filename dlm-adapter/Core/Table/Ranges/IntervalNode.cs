using System.Runtime.CompilerServices;

namespace Cluster.Locks;

/// <summary>A node of an <see cref="IntervalTree"/>: slots ordered by first position and key.</summary>
internal sealed class IntervalNode(bool isLeaf)
{
    private const int Width = 16;

    public readonly bool IsLeaf = isLeaf;
    private SlotArray _slots;
    private int _count;

    public Span<Slot> Slots => ((Span<Slot>)_slots)[.._count];

    /// <summary>The slot that stands for this node in its parent.</summary>
    public Slot Summarize() => new(_slots[0].First, _slots[0].Key, FindLast(), this);

    public ulong FindLast()
    {
        ulong last = 0;
        foreach (ref Slot slot in Slots)
        {
            last = Math.Max(last, slot.Last);
        }

        return last;
    }

    /// <summary>How many slots are not after this place.</summary>
    public int CountUpTo(ulong first, long key)
    {
        Span<Slot> slots = Slots;
        int count = 0;
        while (count < slots.Length && !slots[count].IsAfter(first, key))
        {
            count++;
        }

        return count;
    }

    /// <returns>The upper half, if the node was full and had to be split.</returns>
    public IntervalNode? Insert(int at, in Slot added)
    {
        if (_count < Width)
        {
            _count++;
            Span<Slot> slots = Slots;
            slots[at..^1].CopyTo(slots[(at + 1)..]);
            slots[at] = added;
            return null;
        }

        const int Half = Width / 2;
        var upper = new IntervalNode(IsLeaf) { _count = Half };
        Slots[Half..].CopyTo(upper.Slots);
        Slots[Half..].Clear();
        _count = Half;
        _ = at <= Half ? Insert(at, added) : upper.Insert(at - Half, added);
        return upper;
    }

    public void RemoveAt(int at)
    {
        Span<Slot> slots = Slots;
        slots[(at + 1)..].CopyTo(slots[at..]);
        slots[^1] = default;
        _count--;
    }

    /// <summary>
    /// In a leaf, an entry and its range. Above, a child: nothing in it is before First and Key, and Last is the greatest in it.
    /// </summary>
    public struct Slot(ulong first, long key, ulong last, object item)
    {
        public ulong First = first;
        public long Key = key;
        public ulong Last = last;
        public readonly object Item = item;

        public readonly IntervalNode Child => (IntervalNode)Item;

        public readonly bool IsAfter(ulong position, long otherKey) => First > position || (First == position && Key > otherKey);
    }

    [InlineArray(Width)]
    private struct SlotArray
    {
        private Slot _first;
    }
}
