using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// What all members of a generation can do. A member's abilities come with its introduction and never change, and no recovery
/// goes on before all are introduced: so all members compute the same, before any lock is rebuilt or granted.
/// <para>
/// A member that depends on an ability never completes a generation with one that lacks it, and the one that joined later leaves.
/// That one holds nothing, since it has completed no generation. If it is the member that lacks the ability, all others learn of
/// the need with the first phase and wait for it to leave, and the oldest member dismisses it.
/// </para>
/// </summary>
internal sealed class MemberAbilities(LockSpaceView view)
{
    /// <summary>
    /// The size of value blocks that dismisses a member. Release 0.6.0 leaves for one reason only: the oldest member reports
    /// another size than its own.
    /// </summary>
    public const int DismissingSize = 0;

    private readonly SortedDictionary<MemberId, Abilities> _ofPeers = [];
    private readonly List<(Abilities Ability, Func<bool> IsInUse)> _requirements = [];
    private readonly HashSet<MemberId> _dismissed = [];
    private Abilities _common;
    private Abilities _needed;

    public Abilities Own => view.Options.Policy == MasteringPolicy.LowestSlot
        ? view.Options.Abilities & ~Abilities.MasteringByUse
        : view.Options.Abilities;

    /// <summary>What this member depends on and a member of this generation lacks.</summary>
    public Abilities OwnNeeds { get; private set; }

    /// <summary>False from a start until all members are introduced.</summary>
    public bool AllHave(Abilities ability) => (_common & ability) == ability;

    /// <summary>False for a member that is not introduced.</summary>
    public bool Has(MemberId member, Abilities ability) => (Of(member) & ability) == ability;

    /// <summary>The members that lack an ability, for people; empty if none does.</summary>
    public string DescribeLacking(Abilities ability) => string.Join(
        ", ",
        view.Members.Where(each => !Has(each.Id, ability)).Select(each => $"member {each.Id.Value} on {each.NodeName}"));

    /// <summary>
    /// While <paramref name="isInUse"/>, no member without the ability is let in. It must be true only for what began in a
    /// generation in which all had the ability: beside an older member that lacks it, this member ends.
    /// </summary>
    public void Require(Abilities ability, Func<bool> isInUse) => _requirements.Add((ability, isInUse));

    public void BeginGeneration()
    {
        (_common, _needed, OwnNeeds) = (Abilities.None, Abilities.None, Abilities.None);
        _dismissed.Clear();
        foreach (MemberId departed in _ofPeers.Keys.Where(member => !view.IsMember(member)).ToArray())
        {
            _ofPeers.Remove(departed);
        }
    }

    public void Learn(MemberId peer, Abilities abilities) => _ofPeers[peer] = abilities;

    public void LearnNeeds(Abilities needs) => _needed |= needs;

    /// <summary>All members are introduced. Returns why this member has to leave; null if it need not.</summary>
    public string? Agree()
    {
        _common = view.Peers.Aggregate(Own, (common, peer) => common & Of(peer));
        Abilities needs = Abilities.None;
        foreach ((Abilities ability, Func<bool> isInUse) in _requirements)
        {
            needs |= !AllHave(ability) && isInUse() ? ability : Abilities.None;
        }

        OwnNeeds = needs;
        LearnNeeds(needs);
        return Array.Exists(view.Peers, peer => peer < view.Self && !Has(peer, needs))
            ? $"it uses {needs}, but a member runs an earlier release ({DescribeLacking(needs)}); upgrade that"
            : null;
    }

    /// <summary>What a member lacks although another depends on it.</summary>
    public Abilities MissingIn(MemberId member) => _needed & ~Of(member);

    /// <summary>As the oldest member: makes the members leave that lack what another depends on.</summary>
    public void Dismiss(ReliableChannel channel)
    {
        if (view.Self != view.MemberIds[0] || _needed == Abilities.None)
        {
            return;
        }

        foreach (MemberId peer in view.Peers)
        {
            if (MissingIn(peer) != Abilities.None && _dismissed.Add(peer))
            {
                channel.Send(peer, new LockMessageBody.PhaseDone(RecoveryPhase.Directory, default, default, DismissingSize));
            }
        }
    }

    private Abilities Of(MemberId member) => member == view.Self ? Own : _ofPeers.GetValueOrDefault(member);
}
