using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The records of a group's members in the order of joining. It finds out whether a node has one without reading them, so the
/// failure of a node costs little in the groups that it is not in.
/// </summary>
internal sealed class MemberMap<T>(Func<T, NodeId> nodeOf)
    where T : class
{
    private readonly List<ulong> _ids = [];
    private readonly List<uint> _nodes = [];
    private readonly List<T> _values = [];

    public int Count => _ids.Count;

    /// <summary>Not to be changed during a walk.</summary>
    public IReadOnlyList<T> Values => _values;

    /// <summary>The record of a member that is in the map. A member never moves to another node.</summary>
    public T this[MemberId id] { get => _values[PlaceOf(id)]; set => _values[PlaceOf(id)] = value; }

    public bool HasAnyOn(NodeId node) => _nodes.Contains(node.Value);

    public bool ContainsKey(MemberId id) => PlaceOf(id) >= 0;

    public T? GetValueOrDefault(MemberId id) => PlaceOf(id) is >= 0 and var at ? _values[at] : null;

    public bool TryGetValue(MemberId id, [NotNullWhen(true)] out T? value) => (value = GetValueOrDefault(id)) is not null;

    public void Add(MemberId id, T value)
    {
        int at = ~PlaceOf(id);
        Invariant.Check(at >= 0, "a member is recorded once");
        _ids.Insert(at, id.Value);
        _nodes.Insert(at, nodeOf(value).Value);
        _values.Insert(at, value);
    }

    public void Remove(MemberId id)
    {
        if (PlaceOf(id) is >= 0 and var at)
        {
            _ids.RemoveAt(at);
            _nodes.RemoveAt(at);
            _values.RemoveAt(at);
        }
    }

    public void Clear()
    {
        _ids.Clear();
        _nodes.Clear();
        _values.Clear();
    }

    private int PlaceOf(MemberId id) => CollectionsMarshal.AsSpan(_ids).BinarySearch(id.Value);
}
