namespace Cluster.Locks;

/// <summary>Finds entries of a table by a hash. An entry is known by its place in the table and costs 8 to 16 bytes here.</summary>
/// <param name="hashOf">The hash of the entry at a place: needed when the index grows.</param>
internal sealed class PlaceIndex(Func<int, uint> hashOf)
{
    private const int LeastSize = 16;

    // By bucket and by place: which place comes next, plus two. 1: none. 0: none, or not in the index.
    private LinearBuckets<int> _buckets = new();
    private int[] _next = new int[LeastSize];

    public int Count { get; private set; }

    /// <summary>The first place that may be the one with this hash; negative when there is none.</summary>
    public int First(uint hash) => _buckets[hash] - 2;

    /// <summary>The next one that may be it.</summary>
    public int After(int place) => _next[place] - 2;

    public bool Contains(int place) => place < _next.Length && _next[place] != 0;

    public void Add(int place, uint hash)
    {
        if (place >= _next.Length)
        {
            Array.Resize(ref _next, Math.Max(_next.Length * 2, place + 1));
        }

        if (_buckets.AreFewFor(++Count))
        {
            InsertChain(_buckets.Split());
        }

        Insert(place, hash);
    }

    public void Remove(int place, uint hash)
    {
        ref int link = ref _buckets[hash];
        while (link != place + 2)
        {
            link = ref _next[link - 2];
        }

        link = _next[place];
        _next[place] = 0;
        Count--;
        while (_buckets.AreManyFor(Count))
        {
            InsertChain(_buckets.Merge());
        }
    }

    /// <summary>The table has only so many places now.</summary>
    public void Trim(int places)
    {
        if (_next.Length > 1024 && places < _next.Length / 4)
        {
            Array.Resize(ref _next, _next.Length / 2);
        }
    }

    /// <summary>Empties it. It does not stay as large as it was.</summary>
    public void Clear()
    {
        if (Count > 0 || _next.Length > LeastSize)
        {
            Count = 0;
            _buckets = new();
            _next = new int[LeastSize];
        }
    }

    private void Insert(int place, uint hash)
    {
        ref int first = ref _buckets[hash];
        _next[place] = Math.Max(first, 1);
        first = place + 2;
    }

    private void InsertChain(int link)
    {
        while (link >= 2)
        {
            int place = link - 2;
            link = _next[place];
            Insert(place, hashOf(place));
        }
    }
}
