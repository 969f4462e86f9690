using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Records lock summaries, and sets aside the members of a silent node that have one. A member takes no lock that an accepted
/// summary lacks, and none of its own is accepted after its departure. So the recorded one stays true (S3).
/// </summary>
internal sealed class SummaryRules(StateContext context, NodeTable nodes, GroupTable groups, GroupGenerations generations)
{
    private const string Silent = "its node was silent";
    private const string InMaintenance = " in maintenance";

    public static bool IsSetAside(DepartedMember gone) => gone.Cause is Silent or Silent + InMaintenance;

    /// <summary>Whether the node is silent, and other members of the group could go on without it.</summary>
    public static bool CanSetAside(NodeRecord node, GroupRecord group, uint level) =>
        node.IsSuspect
        && (node.IsMaintained || level >= FeatureLevels.Rules)
        && group.MemberMap.HasAnyOn(node.Id)
        && group.Members.Any(each => each.Member.Node != node.Id)
        && group.Members.All(each => each.Member.Node != node.Id || each.Summary.Length > 0)
        && InterimRules.AreTakenBy(group);

    /// <summary>Whether other members, also ones that restart or join later, need a summary to go on without the node.</summary>
    public static bool IsNeededOf(NodeRecord node, GroupRecord group) =>
        (group.MemberMap.HasAnyOn(node.Id) || group.DepartedMap.HasAnyOn(node.Id))
        && InterimRules.AreTakenBy(group);

    public CommandOutcome Record(GroupSummarize given)
    {
        MemberId id = new(given.Member);
        if (groups.Find(given.Group) is not { } group)
        {
            return context.Refused(OutcomeCode.NotFound, $"member {id.Value} is not in group {given.Group}");
        }

        ulong serial = given.IsFinal ? ulong.MaxValue : given.Serial;
        if (group.MemberMap.GetValueOrDefault(id) is { } present && serial >= present.SummarySerial)
        {
            (present.Summary, present.SummarySerial) = (given.Summary, serial);
            return context.Accepted();
        }

        if (given.IsFinal && group.DepartedMap.GetValueOrDefault(id) is { Clean: false, Summary.Length: 0 } gone)
        {
            group.DepartedMap[id] = gone with { Summary = given.Summary, SummarizedIn = group.Generation };
            generations.TryStart(group);
            return context.Accepted();
        }

        return context.Refused(OutcomeCode.Stale, $"member {id.Value} of {group.Name} has departed, or has a newer lock summary");
    }

    public CommandOutcome SetAside(GroupSetAside aside)
    {
        if (nodes.Find(new NodeId(aside.Node)) is not { IsSuspect: true } node || node.SuspectIndex != aside.SuspectIndex)
        {
            return context.Refused(OutcomeCode.Stale, $"that silence of node {aside.Node} has ended");
        }

        string when = node.IsMaintained ? InMaintenance : "";
        foreach (GroupRecord group in groups.All.Where(each => CanSetAside(node, each, context.FeatureLevel)))
        {
            List<MemberId> silent = [.. group.Members.Where(each => each.Member.Node == node.Id).Select(each => each.Member.Id)];
            foreach (MemberId id in silent)
            {
                GroupGenerations.Depart(group, group.MemberMap[id], clean: false);
                group.DepartedMap[id] = group.DepartedMap[id] with { Cause = Silent + when };
            }

            generations.EmitStop(group, silent, $"{node.Name} is silent{when}, and is set aside", setsAside: true);
            generations.TryStart(group);
        }

        return context.Accepted();
    }
}
