using System.Collections;

namespace Cluster.Locks;

/// <summary>A list for millions of entries, which grows without copying them.</summary>
internal sealed class BlockList<T> : IReadOnlyList<T>
{
    private const int BlockSize = 256;

    private readonly List<List<T>> _blocks = [];

    public int Count { get; private set; }

    public T this[int index] => _blocks[index / BlockSize][index % BlockSize];

    public void Add(T added)
    {
        if (Count % BlockSize == 0)
        {
            _blocks.Add(new List<T>(Count == 0 ? 0 : BlockSize));
        }

        _blocks[^1].Add(added);
        Count++;
    }

    public IEnumerator<T> GetEnumerator() => _blocks.SelectMany(block => block).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
