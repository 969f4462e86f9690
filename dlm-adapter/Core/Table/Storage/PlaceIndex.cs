namespace Cluster.Locks;

/// <summary>Finds entries of a table by a hash. An entry is known by its place in the table and costs 8 to 16 bytes here.</summary>
/// <param name="hashOf">The hash of the entry at a place: needed when the index grows.</param>
internal sealed class PlaceIndex(Func<int, uint> hashOf)
{
    private const int LeastSize = 16;

    // By bucket and by place: which place comes next, plus two. 1: none. 0: none, or not in the index.
    private int[] _first = new int[LeastSize];
    private int[] _next = new int[LeastSize];

    public int Count { get; private set; }

    /// <summary>The first place that may be the one with this hash; negative when there is none.</summary>
    public int First(uint hash) => _first[hash & (uint)(_first.Length - 1)] - 2;

    /// <summary>The next one that may be it.</summary>
    public int After(int place) => _next[place] - 2;

    public bool Contains(int place) => place < _next.Length && _next[place] != 0;

    public void Add(int place, uint hash)
    {
        if (place >= _next.Length)
        {
            Grow(place);
        }

        Count++;
        Insert(place, hash);
    }

    public void Remove(int place, uint hash)
    {
        ref int link = ref _first[hash & (uint)(_first.Length - 1)];
        while (link != place + 2)
        {
            link = ref _next[link - 2];
        }

        link = _next[place];
        _next[place] = 0;
        Count--;
    }

    /// <summary>Empties it. It does not stay as large as it was.</summary>
    public void Clear()
    {
        if (Count > 0 || _next.Length > LeastSize)
        {
            Count = 0;
            _first = new int[LeastSize];
            _next = new int[LeastSize];
        }
    }

    private void Insert(int place, uint hash)
    {
        ref int first = ref _first[hash & (uint)(_first.Length - 1)];
        _next[place] = Math.Max(first, 1);
        first = place + 2;
    }

    private void Grow(int place)
    {
        int[] known = _next;
        int size = known.Length * 2;
        while (size <= place)
        {
            size *= 2;
        }

        _first = new int[size];
        _next = new int[size];
        for (int each = 0; each < known.Length; each++)
        {
            if (known[each] != 0)
            {
                Insert(each, hashOf(each));
            }
        }
    }
}
