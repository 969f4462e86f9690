using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Whether a lock space is large: it has more members than the greatest <see cref="LockSpaceOptions.MaxMeshMembers"/> among them.
/// A member's limit comes with its introduction and never changes, so all agree once all are introduced.
/// </summary>
internal sealed class MeshLimit(LockSpaceView view)
{
    /// <summary>The limit of release 0.7.0 and earlier.</summary>
    public const int Unlimited = int.MaxValue;

    private readonly List<(MemberId Peer, int Limit)> _greater = [];
    private int _greatest;

    public int Own => view.Options.Abilities == Abilities.All ? view.Options.MaxMeshMembers : Unlimited;

    /// <summary>The limits of members that are not introduced do not count yet.</summary>
    public bool IsExceeded => view.Members.Count > _greatest;

    /// <summary>The most entries of a testimony that the coordinator relays. All members must agree on it.</summary>
    public long MaxRelayedEntries => Math.Max(8L * _greatest, view.Peers.Length);

    public void BeginGeneration()
    {
        _greater.RemoveAll(each => !view.IsMember(each.Peer));
        _greatest = _greater.Count == 0 ? Own : _greater.Max(each => each.Limit);
    }

    public void Learn(MemberId peer, int limit)
    {
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.IgnoreMeshLimits))
        {
            return;
        }

        if (limit > Own)
        {
            _greater.Add((peer, limit));
            _greatest = Math.Max(_greatest, limit);
        }
    }
}
