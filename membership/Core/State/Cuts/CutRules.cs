using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Takes the losing side of a cut out of all groups in one step.</summary>
internal sealed class CutRules(
    StateContext context, NodeTable nodes, FenceLedger ledger, GroupTable groups, GroupGenerations generations, CutTable cuts)
{
    private (LogIndex At, List<CutLink> Links)? _found;

    /// <summary>The cuts that members report now. For readers, between two entries.</summary>
    public List<CutLink> Links
    {
        get
        {
            if (_found is not { } found || found.At != context.Index)
            {
                _found = found = (context.Index, Find());
            }

            return found.Links;
        }
    }

    /// <summary>Like <see cref="GroupRecord.Stall"/>, which can't know the losing side of a cut.</summary>
    public GroupStall? StallOf(GroupRecord group)
    {
        GroupStall? stall = group.Stall;
        return stall is { Cause: GroupStallCause.Unreachable } && Links.Find(link => link.Group == group) is { } cut
            ? new GroupStall(stall.Cause, cut.Loser, Describe(cut, Links)) { IsCut = true }
            : stall;
    }

    /// <summary>An expelled member may still act on its locks, so it does not depart as clean (S3).</summary>
    public CommandOutcome Resolve(CutResolve resolve)
    {
        List<CutLink> links = Find().FindAll(link => resolve.Losers.Contains(link.Loser.Node.Value));
        if (links.Count == 0)
        {
            return context.Refused(OutcomeCode.Stale, "no member of these nodes is on the losing side of a cut any more");
        }

        links.ForEach(cuts.Add);
        foreach (CutLink link in links)
        {
            (GroupRecord group, MemberId id) = (link.Group, link.Loser.Id);
            if (!group.IsKernelHeld && group.MemberMap.TryGetValue(id, out GroupMemberRecord? record))
            {
                Expel(group, record, Describe(link, links));
            }
        }

        // Only now, so that an interim generation has no loser among its members.
        foreach (CutLink link in links)
        {
            if (link.Group.DepartedMap.GetValueOrDefault(link.Loser.Id) is { Summary.Length: > 0 })
            {
                generations.TryStart(link.Group);
            }
        }

        return context.Accepted();
    }

    /// <summary>
    /// A lock manager that is alone in its groups has no member to report it, and would keep all other nodes out. It gives way
    /// once a joiner and a further node have both failed to reach it.
    /// </summary>
    public CommandOutcome Report(CutReport report)
    {
        CommandOutcome outcome = cuts.Report(report);
        List<MemberCut> missed = [.. cuts.Lasting.Where(cut => (cut.To, cut.Endpoint) == (report.To, report.Endpoint))];
        List<MemberCut> refused = missed.FindAll(cut => cut.JoinerEndpoint.Length > 0 && !HasLost(new NodeId(cut.From)));
        string[] names = [.. missed.Select(cut => nodes[new NodeId(cut.From)].Name).Distinct()];
        if (!report.IsOpen && refused.Count > 0 && names.Length > 1
            && nodes[new NodeId(report.To)] is { IsAwaited: false }
            && CutSides.ServedAlone(groups.All, refused[0]) is { Count: > 0 } lost)
        {
            missed.ForEach(cut => cuts.Reverse(cut, lost.ConvertAll(group => group.Name)));
            foreach (GroupRecord group in lost)
            {
                GroupMemberRecord only = group.Members.Single();
                Expel(group, only, GroupBlame.DescribeCut(only, names));
            }
        }

        return outcome;
    }

    private static string Describe(CutLink cut, List<CutLink> links) => GroupBlame.DescribeCut(
        cut.Group.MemberMap[cut.Loser.Id], links.Where(link => link.Loser.Id == cut.Loser.Id).Select(link => link.Peer.NodeName));

    private void Expel(GroupRecord group, GroupMemberRecord record, string why)
    {
        MemberId id = record.Member.Id;
        GroupGenerations.Depart(group, record, clean: false);
        group.DepartedMap[id] = group.DepartedMap[id] with { Cause = "it was cut off" };
        generations.Stop(group, [id], $"expelled: {why}");
    }

    private List<CutLink> Find() => context.FeatureLevel < FeatureLevels.Tolerance ? [] : CutSides.Find(
        groups.All, HasLost, context.FeatureLevel < FeatureLevels.TestedPaths ? [] : cuts.Lasting, context.ToleranceMutations);

    private bool HasLost(NodeId id) =>
        cuts.Lasting.Any(cut => cut.Loser == id.Value && cut.Groups.Count > 0)
        || (nodes.Find(id) is { } node && (node.IsDraining || ledger.OpenOperation(id, node.Incarnation) is not null));
}
