using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Which members are busy. Each decides that for itself and reports it, so a tree's old and new master see the same. Load
/// is a handicap and no veto: a tree's only user is best off as its master however busy, since a message costs more than a grant.
/// </summary>
internal sealed class MemberLoads(LockSpaceView view)
{
    private readonly HashSet<MemberId> _busyPeers = [];

    public LoadGauge Own => field ??= new LoadGauge(view.Options.Moving.Load);

    public void BeginGeneration() => _busyPeers.RemoveWhere(peer => !view.IsMember(peer));

    public void Learn(MemberId peer, bool isBusy) => _ = isBusy ? _busyPeers.Add(peer) : _busyPeers.Remove(peer);

    /// <summary>
    /// What a member's use of a tree counts for. Load counts only if all members count it: one that does not would send back what
    /// a busy member gives away.
    /// </summary>
    public double Discount(MemberId member, double use)
    {
        bool isBusy = member == view.Self ? Own.IsBusy : _busyPeers.Contains(member);
        return isBusy && view.Abilities.AllHave(Abilities.Load) ? use / view.Options.Moving.Load.Handicap : use;
    }
}
