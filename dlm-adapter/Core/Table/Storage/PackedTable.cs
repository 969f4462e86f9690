using System.Runtime.CompilerServices;

namespace Cluster.Locks;

/// <summary>
/// Entries that there may be millions of: values in blocks, so that none is an object of its own, found by a resource's name and by a lock's number.
/// There are no gaps: when an entry goes, the last one takes its place. So whoever removes some while it walks goes from the last to the first.
/// </summary>
public sealed class PackedTable<T>
    where T : struct, IPackedEntry
{
    private const int BlockBits = 7;
    private const int BlockSize = 1 << BlockBits;

    private readonly NameIndex _names = new();
    private readonly PlaceIndex _numbers;
    private T[]?[] _blocks = new T[4][];

    /// <summary>Makes an empty table.</summary>
    public PackedTable() => _numbers = new PlaceIndex(place => this[place].NumberHash);

    /// <summary>How many entries there are: their places are 0 to one less.</summary>
    public int Count { get; private set; }

    /// <summary>How many can be found by a number.</summary>
    public int NumberedCount => _numbers.Count;

    /// <summary>The entry at a place; good until one is removed.</summary>
    public ref T this[int place] => ref _blocks[place >> BlockBits]![place & (BlockSize - 1)];

    /// <summary>Where the entry of this name is; negative when there is none.</summary>
    public int Find(ResourceName name)
    {
        uint probes = 0;
        int place;
        do
        {
            place = _names.Next(HashOf(name), ref probes);
        }
        while (place >= 0 && this[place].Name != name);

        return place;
    }

    /// <summary>The first place that may be the one with this number; negative when there is none.</summary>
    public int FirstNumbered(uint hash) => _numbers.First(hash);

    /// <summary>The next one that may be it.</summary>
    public int NextNumbered(int place) => _numbers.After(place);

    /// <summary>Adds an entry, to be found by its name only.</summary>
    public int Add(in T added)
    {
        int place = Count++;
        int block = place >> BlockBits;
        if (block == _blocks.Length)
        {
            Array.Resize(ref _blocks, block * 2);
        }

        (_blocks[block] ??= new T[BlockSize])[place & (BlockSize - 1)] = added;
        _names.Add(place, HashOf(added.Name));
        return place;
    }

    /// <summary>From now on the entry is found by its number too, which must not change meanwhile.</summary>
    public void AddNumber(int place) => _numbers.Add(place, this[place].NumberHash);

    /// <summary>No longer, so the number may change.</summary>
    public void RemoveNumber(int place) => _numbers.Remove(place, this[place].NumberHash);

    /// <summary>Removes an entry. The last one takes its place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Remove(int place)
    {
        _names.Remove(place, HashOf(this[place].Name));
        TryRemoveNumber(place);
        int last = --Count;
        if (place != last)
        {
            bool isNumbered = TryRemoveNumber(last);
            this[place] = this[last];
            _names.Move(last, place, HashOf(this[place].Name));
            if (isNumbered)
            {
                AddNumber(place);
            }
        }

        this[last] = default;
        if ((last >> BlockBits) + 1 is var unneeded && unneeded < _blocks.Length)
        {
            _blocks[unneeded] = null;
        }

        _numbers.Trim(Count);
    }

    /// <summary>Removes all entries.</summary>
    public void Clear()
    {
        Count = 0;
        _blocks = new T[4][];
        _names.Clear();
        _numbers.Clear();
    }

    /// <inheritdoc cref="NameIndex.Prefetch"/>
    internal void Prefetch(ResourceName name) => _names.Prefetch(HashOf(name));

    private static uint HashOf(ResourceName name) => (uint)(name.Hash >> 32);

    private bool TryRemoveNumber(int place)
    {
        bool isNumbered = _numbers.Contains(place);
        if (isNumbered)
        {
            RemoveNumber(place);
        }

        return isNumbered;
    }
}
