using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Orders members for each device by consistent hashing. A member that comes or goes moves no other, and neighbours in a rack,
/// which tend to have consecutive numbers, are not neighbours here.
/// </summary>
internal sealed class ProberRing
{
    private readonly NodeId[] _members;
    private readonly ulong[] _points;

    public ProberRing(IEnumerable<NodeId> members)
    {
        _members = [.. members];
        _points = Array.ConvertAll(_members, PointOf);
        Array.Sort(_points, _members);
    }

    public int Count => _members.Length;

    public static ulong PointOf(string device) => device.Aggregate(0UL, (hash, letter) => new SplitMix64(hash ^ letter).Next());

    public static ulong Distance(ulong from, NodeId member) => unchecked(PointOf(member) - from);

    /// <summary>All members, the nearest first.</summary>
    public IEnumerable<NodeId> From(ulong point)
    {
        int start = StartOf(point);
        return Enumerable.Range(start, Count).Select(at => _members[at % Count]);
    }

    /// <summary>A member's place in <see cref="From"/>; null if it is not in the ring.</summary>
    public int? PlaceOf(NodeId member, ulong point) =>
        Array.BinarySearch(_points, PointOf(member)) is >= 0 and var at ? (at + Count - StartOf(point)) % Count : null;

    // A bijection, so no two members share a point.
    private static ulong PointOf(NodeId member) => new SplitMix64(member.Value).Next();

    private int StartOf(ulong point) => Array.BinarySearch(_points, point) is var at && at < 0 ? ~at : at;
}
