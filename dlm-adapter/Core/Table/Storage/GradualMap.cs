using System.Diagnostics.CodeAnalysis;

namespace Cluster.Locks;

/// <summary>
/// A dictionary for millions of entries: it grows a little with each, and gives memory back as they go. The last entry takes the
/// place of a removed one, so a walk from the last place to the first misses none, whatever changes meanwhile. A value has its
/// key in itself, and must keep it while it is here.
/// </summary>
internal sealed class GradualMap<TKey, TValue>
    where TKey : struct, IEquatable<TKey>
    where TValue : class
{
    private const int BlockBits = 6;
    private const int BlockSize = 1 << BlockBits;
    private const int SpareBlocks = 16;

    private readonly PlaceIndex _index;
    private readonly Func<TValue, TKey> _keyOf;
    private readonly List<Entry[]> _blocks = [];

    public GradualMap(Func<TValue, TKey> keyOf) => (_keyOf, _index) = (keyOf, new(place => HashOf(keyOf(At(place)))));

    public int Count { get; private set; }

    /// <summary>Do not change the map meanwhile.</summary>
    public IEnumerable<TValue> Values => Enumerable.Range(0, Count).Select(place => At(place));

    public ref TValue At(int place) => ref _blocks[place >> BlockBits][place & (BlockSize - 1)].Value;

    public bool TryGetValue(TKey key, [NotNullWhen(true)] out TValue? value)
    {
        int place = Find(key);
        value = place >= 0 ? At(place) : null;
        return value is not null;
    }

    /// <summary>False if its key is here already.</summary>
    public bool TryAdd(TValue value)
    {
        TKey key = _keyOf(value);
        if (Find(key) >= 0)
        {
            return false;
        }

        if (Count >> BlockBits == _blocks.Count)
        {
            _blocks.Add(new Entry[BlockSize]);
        }

        At(Count) = value;
        _index.Add(Count++, HashOf(key));
        return true;
    }

    /// <summary>Returns what was removed, if anything.</summary>
    public TValue? Remove(TKey key)
    {
        int place = Find(key);
        if (place < 0)
        {
            return null;
        }

        TValue removed = At(place);
        _index.Remove(place, HashOf(key));
        if (place != --Count)
        {
            uint hash = HashOf(_keyOf(At(Count)));
            _index.Remove(Count, hash);
            At(place) = At(Count);
            _index.Add(place, hash);
        }

        At(Count) = null!;
        _index.Trim(Count);
        if (_blocks.Count > (Count >> BlockBits) + SpareBlocks)
        {
            _blocks.RemoveAt(_blocks.Count - 1);
        }

        return removed;
    }

    public void Clear()
    {
        Count = 0;
        _blocks.Clear();
        _index.Clear();
    }

    // Consecutive numbers stay neighbors, and multiples of a power of two are spread.
    private static uint HashOf(TKey key)
    {
        uint code = (uint)key.GetHashCode();
        return code + (uint)(((code >> 4) * 0x9E3779B97F4A7C15UL) >> 32);
    }

    private int Find(TKey key)
    {
        int place = _index.First(HashOf(key));
        while (place >= 0 && !_keyOf(At(place)).Equals(key))
        {
            place = _index.After(place);
        }

        return place;
    }

    // A reference to an element of an array of objects would cost a check of its type.
    private struct Entry
    {
        public TValue Value;
    }
}
