using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Something for each of some nodes, ordered by their numbers: for what is looked up with every message and changes seldom. Two flat lists, where a tree has a place in memory
/// of its own for each node and allocates a stack for each walk.
/// </summary>
internal sealed class NodeMap<T>
{
    private readonly List<NodeId> _keys = [];
    private readonly List<T> _values = [];

    public int Count => _keys.Count;

    /// <summary>The nodes, ascending. Not to be changed during a walk.</summary>
    public IReadOnlyList<NodeId> Keys => _keys;

    /// <summary>What is kept of them, in the same order.</summary>
    public IReadOnlyList<T> Values => _values;

    /// <exception cref="KeyNotFoundException">Nothing is kept of a node that is read.</exception>
    public T this[NodeId node]
    {
        get => TryGetValue(node, out T? value) ? value : throw new KeyNotFoundException($"node {node.Value} is not known");
        set
        {
            if (TryFind(node, out int at))
            {
                _values[at] = value;
            }
            else
            {
                Add(node, value);
            }
        }
    }

    /// <exception cref="ArgumentException">The node is there already.</exception>
    public void Add(NodeId node, T value)
    {
        if (TryFind(node, out int at))
        {
            throw new ArgumentException($"node {node.Value} is named twice", nameof(node));
        }

        _keys.Insert(at, node);
        _values.Insert(at, value);
    }

    public bool TryGetValue(NodeId node, [MaybeNullWhen(false)] out T value)
    {
        bool isThere = TryFind(node, out int at);
        value = isThere ? _values[at] : default;
        return isThere;
    }

    public void Remove(NodeId node)
    {
        if (TryFind(node, out int at))
        {
            _keys.RemoveAt(at);
            _values.RemoveAt(at);
        }
    }

    public void Clear()
    {
        _keys.Clear();
        _values.Clear();
    }

    /// <summary>Where a node stands, or would.</summary>
    private bool TryFind(NodeId node, out int at)
    {
        int found = CollectionsMarshal.AsSpan(_keys).BinarySearch(node);
        at = found < 0 ? ~found : found;
        return found >= 0;
    }
}
