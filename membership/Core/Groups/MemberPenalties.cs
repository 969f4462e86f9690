using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>How long a member may hold up its group, and the leader's proposals once that time is over.</summary>
internal sealed class MemberPenalties(ClusterState state, SettingsInForce settings, DutyLog log, MembershipMutations mutations)
{
    // Reports take some seconds to name a cause; until then a member that waits looks like one that is late.
    private static readonly TimeSpan s_minWithReports = MemberWatch.HungAfter + TimeSpan.FromSeconds(3);

    private readonly Proposal _proposal = new(log);

    public LogIndex LastIndex => log.Status.LastIndex;

    public bool HasApplied(LogIndex index)
    {
        bool isApplied = state.AppliedIndex >= index;
        if (Mutants.IsOn(mutations, MembershipMutations.CountWhileCommitsStopped))
        {
            isApplied = true;
        }

        return isApplied;
    }

    /// <summary>
    /// Never so short that a member of a silent node is taken for a late one: its node returns or is declared down first, also
    /// where no suspicion can be committed (L5).
    /// </summary>
    public TimeSpan DeadlineOf(GroupRecord group)
    {
        TimeSpan given = group.AckDeadline ?? settings.Values.Groups.AckDeadline;
        TimeSpan least = settings.Timing.Tolerance + (2 * TimingRules.Detection(settings.Timing));
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.CountWhileSuspect))
        {
            least -= settings.Timing.Tolerance;
        }

        if (least < s_minWithReports && group.Members.Any(member => member.Health is not null))
        {
            least = s_minWithReports;
        }

        return given > least ? given : least;
    }

    /// <summary>Whether the node of a late member is fenced; otherwise the member is expelled.</summary>
    public bool Fences(GroupRecord group) =>
        (group.LateMember == LateMember.Unspecified ? settings.Values.Groups.LateMember : group.LateMember) == LateMember.Fence;

    /// <summary>One item of what a group waits for: who pays, and when.</summary>
    public string Describe(GroupRecord group, TimeSpan waited, string subject, string verb, bool isFenced)
    {
        if (isFenced && state.DeferredOperations.FirstOrDefault(each => each.Group == group.Name) is { } held)
        {
            return $"or until {held.NodeName} is fenced; operation {held.Id.Value} is held back: {held.HoldDetail}";
        }

        TimeSpan left = DeadlineOf(group) - waited;
        string fate = isFenced ? "fenced" : "expelled";
        return left > TimeSpan.Zero
            ? string.Create(CultureInfo.InvariantCulture, $"or until {subject} {verb} {fate}, in {left.TotalSeconds:0.#} s")
            : $"{subject} to be {fate}, as the deadline has passed";
    }

    public void Expel(GroupExpel expel, MonotonicTime now) => _proposal.Propose(
        new Command
        {
            RequiredLevel = expel.IsBlamed ? FeatureLevels.MemberHealth : FeatureLevels.Membership,
            GroupExpel = expel,
        },
        now);

    public void ResolveCut(uint[] losers, MonotonicTime now) => _proposal.Propose(
        new Command { RequiredLevel = FeatureLevels.Tolerance, CutResolve = new() { Losers = { losers } } }, now);

    /// <summary>
    /// To be repeated while the cause lasts: <see cref="FenceGate"/> may hold the fence, and judges it again each time.
    /// </summary>
    public void Fence(FenceCause cause, GroupRecord group, GroupMember member, string reason, MonotonicTime now)
    {
        if (state.OpenOperation(member.Node, member.Incarnation) is null
            && !StaysHeld(cause, group, member.Node)
            && (state.FeatureLevel >= FeatureLevels.Gate || state.FindNode(member.Node) is not { IsMaintained: true }))
        {
            FenceOpen open = new()
            {
                Node = member.Node.Value,
                Kind = settings.Fencing.OnDown,
                Reason = reason,
                Requester = FenceOperation.ByCluster,
                Cause = cause,
                Group = group.Name,
            };
            _proposal.Propose(new Command { FenceOpen = open }, now);
        }
    }

    /// <summary>Whether another request would change nothing. A hold may last for days, and must not fill the log.</summary>
    private bool StaysHeld(FenceCause cause, GroupRecord group, NodeId node) => state.DeferredOperations.Any(each =>
        each.Node == node && each.Cause == cause && each.Group == group.Name && !DeferralWatch.Lapses(each)
        && each.Hold == state.Gate.Judge(cause, state.FindNode(node)!, group).Hold);
}
