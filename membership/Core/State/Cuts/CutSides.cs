using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Finds the cuts in the members' reports, and the side that gives way. A link is cut only if both ends report it, or a daemon's
/// probe confirms it: a member that is paused, hung or dead reports nothing, so it never costs another its place (L3). The choice
/// is made among nodes and for all groups at once, because a program that uses two lock spaces needs both on one side.
/// </summary>
internal static class CutSides
{
    /// <param name="groups">All groups.</param>
    /// <param name="hasLost">Whether a node is on the losing side already, and so stays there.</param>
    /// <param name="probed">The paths on which the daemons' probes fail.</param>
    /// <param name="mutations">Canaries for tests.</param>
    public static List<CutLink> Find(
        IEnumerable<GroupRecord> groups, Predicate<NodeId> hasLost, IEnumerable<MemberCut> probed, ToleranceMutations mutations)
    {
        if (Mutants.IsOn(mutations, ToleranceMutations.IgnoreProbedPaths))
        {
            probed = [];
        }

        List<CutLink> links = [];
        foreach (GroupRecord group in groups)
        {
            foreach ((GroupMemberRecord from, GroupMemberRecord to) in Complaints(group))
            {
                bool isMutual = to.Health?.Unreachable.Contains(from.Member.Id.Value) == true;
                if (Mutants.IsOn(mutations, ToleranceMutations.BelieveOneEndOfCut))
                {
                    isMutual = true;
                }

                if (isMutual || (!group.IsKernelHeld && probed.Any(cut => IsPath(cut, from.Member.Node, to.Member))))
                {
                    links.Add(new CutLink(group, from.Member, to.Member));
                }
            }
        }

        List<NodeId> ranking = Rank(links, hasLost, node => probed.Any(cut => cut.To == node.Value && cut.Loser == cut.To));
        return
        [
            .. links
                .Select(link => ranking.IndexOf(link.Loser.Node) > ranking.IndexOf(link.Peer.Node)
                    ? link
                    : new CutLink(link.Group, link.Peer, link.Loser))
                .DistinctBy(link => (link.Loser.Id, link.Peer.Id)),
        ];
    }

    /// <summary>The groups of the lock manager that a cut leads to; none if it shares one, or is a kernel.</summary>
    public static List<GroupRecord> ServedAlone(IEnumerable<GroupRecord> groups, MemberCut cut)
    {
        List<GroupRecord> served = [.. groups.Where(group => group.Members.Any(each => IsPath(cut, new(cut.From), each.Member)))];
        return served.TrueForAll(group => group is { Members.Count: 1, IsKernelHeld: false }) ? served : [];
    }

    public static bool IsPath(MemberCut cut, NodeId from, GroupMember to) =>
        (cut.From, cut.To, cut.Endpoint) == (from.Value, to.Node.Value, to.Endpoint);

    /// <summary>
    /// Each member that can't reach one on another node. A controller's link says nothing of its kernel's, so there the kernel
    /// must be waiting too.
    /// </summary>
    public static IEnumerable<(GroupMemberRecord From, GroupMemberRecord To)> Complaints(GroupRecord group)
    {
        foreach (GroupMemberRecord from in group.MemberMap.Values)
        {
            foreach (ulong number in from.Health?.Unreachable ?? [])
            {
                if (group.MemberMap.TryGetValue(new MemberId(number), out GroupMemberRecord? to)
                    && to.Member.Node != from.Member.Node
                    && to.Health is { IsHung: false }
                    && (!group.IsKernelHeld || from.Health!.Awaited.Contains(number)))
                {
                    yield return (from, to);
                }
            }
        }
    }

    /// <summary>
    /// The nodes that stay, and then the others. The node that is cut off from the fewest stays, which is one of the larger side;
    /// on a tie it is one that the witnesses reach, then one that has served a generation, and then the one with the lowest
    /// number. Those that it can't reach give way, and the choice goes on among the rest.
    /// </summary>
    private static List<NodeId> Rank(List<CutLink> links, Predicate<NodeId> hasLost, Predicate<NodeId> isMissed)
    {
        SortedDictionary<NodeId, SortedSet<NodeId>> open = [];
        foreach ((NodeId one, NodeId other) in links.Select(link => (link.Loser.Node, link.Peer.Node)))
        {
            open.TryAdd(one, []);
            open.TryAdd(other, []);
            open[one].Add(other);
            open[other].Add(one);
        }

        SortedSet<NodeId> serving = new(links
            .SelectMany(link => new[] { link.Group.MemberMap[link.Loser.Id], link.Group.MemberMap[link.Peer.Id] })
            .Where(end => end.Acknowledged != Generation.Zero).Select(end => end.Member.Node));
        List<NodeId> staying = [];
        List<NodeId> losing = [];
        while (open.Count > 0)
        {
            NodeId kept = open.Keys.MinBy(
                node => (hasLost(node), open[node].Count(open.ContainsKey), isMissed(node), !serving.Contains(node), node.Value));
            staying.Add(kept);
            losing.AddRange(open[kept].Where(open.ContainsKey));
            losing.ForEach(node => open.Remove(node));
            open.Remove(kept);
        }

        return [.. staying, .. losing];
    }
}
