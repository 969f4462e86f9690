using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Claims on unsettled trees, which their new master keeps until it has all. A user may replay a lock that it has released;
/// adopted in the order of arrival, that claim could displace the true holder's.
/// </summary>
internal sealed class UnsettledClaims(RecoveryPeers peers, UnsettledTrees unsettled)
{
    private readonly List<(MemberId Owner, AdoptedLock Held, int Depth)> _kept = [];
    private readonly Dictionary<LockId, int> _depths = [];

    /// <summary>False for a claim on another tree.</summary>
    public bool TryKeep(MemberId owner, in AdoptedLock held)
    {
        int above = 0;
        if (held.Parent == 0 ? !unsettled.Contains(held.Resource) : !_depths.TryGetValue(new(owner, held.Parent), out above))
        {
            return false;
        }

        _depths[new LockId(owner, held.Number)] = above + 1;
        _kept.Add((owner, held, above + 1));
        return true;
    }

    /// <summary>
    /// Parents before sub-locks. Then what members have kept before what users have replayed, and later grants before earlier
    /// ones: of two grants that conflict, the earlier was released before the later was made.
    /// </summary>
    public List<(MemberId Owner, AdoptedLock Held)> TakeInOrder(ReplayMutation mutation)
    {
        var ordered = _kept.OrderBy(each => each.Depth)
            .ThenBy(each => peers.IsNewcomer(each.Owner))
            .ThenByDescending(each => each.Held.Token);
        if (Mutants.IsOn(mutation, ReplayMutation.OutdatedClaimWins))
        {
            ordered = _kept.OrderBy(each => each.Depth).ThenBy(each => each.Held.Token);
        }

        List<(MemberId, AdoptedLock)> taken = [.. ordered.Select(each => (each.Owner, each.Held))];
        Clear();
        return taken;
    }

    /// <summary>The resources with a kept claim that was granted in a later generation than this.</summary>
    public HashSet<ResourceName> GrantedAfter(Generation generation) =>
        [.. _kept.Where(each => each.Held.Token >= FencingToken.Compose(generation.Next, 0)).Select(each => each.Held.Resource)];

    public void Clear()
    {
        _kept.Clear();
        _kept.TrimExcess();
        _depths.Clear();
        _depths.TrimExcess();
    }
}
