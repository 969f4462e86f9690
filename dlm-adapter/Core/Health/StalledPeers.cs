using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>The members that hold this one up, each list in the order in which they joined. A member may be in both.</summary>
/// <param name="Unreachable">Members that have acknowledged nothing on their link for 3 s.</param>
/// <param name="Awaited">Members whose part of a recovery this one has waited for 2 s. They may be waiting for another.</param>
public readonly record struct StalledPeers(IReadOnlyList<MemberId> Unreachable, IReadOnlyList<MemberId> Awaited)
{
    /// <summary>No member holds this one up.</summary>
    public static readonly StalledPeers None = new([], []);
}
