using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Claims on unsettled trees, which their new master keeps until it has all. A user may replay a lock that it has released;
/// adopted in the order of arrival, that claim could displace the true holder's.
/// </summary>
internal sealed class UnsettledClaims(LockSpaceView view, RecoveryPeers peers, UnsettledTrees unsettled)
{
    private readonly GradualMap<LockId, Claim> _depths = new(static each => each.Id);
    private BlockList<(MemberId Owner, AdoptedLock Held, int Depth)> _kept = new();

    /// <summary>False for a claim on another tree.</summary>
    public bool TryKeep(MemberId owner, in AdoptedLock held)
    {
        Claim? above = null;
        if (held.Parent == 0 ? !unsettled.Contains(held.Resource) : !_depths.TryGetValue(new(owner, held.Parent), out above))
        {
            return false;
        }

        Claim claim = new(new(owner, held.Number), (above?.Depth ?? 0) + 1);
        _depths.Remove(claim.Id);
        _depths.TryAdd(claim);
        _kept.Add((owner, held, claim.Depth));
        return true;
    }

    /// <summary>
    /// Parents before sub-locks. Then later grants before earlier ones: of two grants that conflict, the earlier was released
    /// before the later was made. That a member has kept a claim only breaks a tie, because its refusal may have been lost.
    /// </summary>
    public IEnumerable<int> TakeInOrder(ReplayMutation mutation, Action<MemberId, AdoptedLock> adopt)
    {
        PriorityQueue<int, (int Depth, ulong Age, bool IsReplayed, int Arrival)> ordered = new(_kept.Count);
        for (int at = 0; at < _kept.Count; at++)
        {
            (MemberId owner, AdoptedLock held, int depth) = _kept[at];
            var rank = (depth, ~held.Token.Value, peers.IsNewcomer(owner), at);
            if (Mutants.IsOn(mutation, ReplayMutation.OutdatedClaimWins))
            {
                rank = (depth, held.Token.Value, false, at);
            }

            ordered.Enqueue(at, rank);
            yield return at;
        }

        while (ordered.TryDequeue(out int next, out _))
        {
            adopt(_kept[next].Owner, _kept[next].Held);
            yield return next;
        }

        Clear();
    }

    /// <summary>A walk that finds the resources with a kept claim that was granted in a later generation than this.</summary>
    public IEnumerable<int> FindGrantedAfter(Generation generation, NameSet into) => view.Slice.Walk(() => _kept.Count, at =>
    {
        if (_kept[at].Held.Token >= FencingToken.Compose(generation.Next, 0))
        {
            into.Add(_kept[at].Held.Resource);
        }
    });

    public void Clear()
    {
        _kept = new();
        _depths.Clear();
    }

    private sealed record Claim(LockId Id, int Depth);
}
