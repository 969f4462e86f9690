using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Tests the paths of reported links before a member pays, where the reports alone could cost the healthy side its place. A voter
/// outside a cut finds which end it can't reach. The daemon of a member that alone names several others finds whether the fault
/// is in its own node's network.
/// </summary>
internal sealed class CutWitness(NodeId self, ClusterState state)
{
    private const int MissedProbes = 3;

    // A fault of one node ties the sides only in a small cut.
    private const int MaxEnds = 8;

    // The probes that were sent since one passed.
    private Dictionary<(NodeId Node, string Endpoint), int> _missed = [];
    private LogIndex _lookedAt;

    public bool HasWork =>
        state.FeatureLevel >= FeatureLevels.TestedPaths && (_missed.Count > 0 || _lookedAt != state.AppliedIndex);

    public void Passed(CutProbe probe)
    {
        if (_missed.GetValueOrDefault((probe.Node, probe.Endpoint)) > 0)
        {
            _missed[(probe.Node, probe.Endpoint)] = 0;
        }
    }

    /// <summary>This process was stalled, which may be why its probes failed.</summary>
    public void Forgive()
    {
        _missed.Clear();
        _lookedAt = default;
    }

    /// <summary>Adds the next round of probes.</summary>
    /// <returns>What the former rounds have shown, unless the state has it already.</returns>
    public List<CutReport> Probe(List<CutProbe> probes)
    {
        List<CutReport> found = [];
        _lookedAt = state.AppliedIndex;
        Dictionary<(NodeId Node, string Endpoint), int> missed = [];
        foreach ((GroupMember end, GroupMember? opposite) in
            Witnessed().Concat(state.Groups.SelectMany(NamedOnlyHere)).Concat(state.Cuts.SelectMany(OfRefusedJoin)))
        {
            if (state.FindNode(end.Node) is not { IsSuspect: false } node
                || state.Cuts.Any(cut => CutSides.IsPath(cut, self, end))
                || !missed.TryAdd(KeyOf(end), _missed.GetValueOrDefault(KeyOf(end)) + 1))
            {
                continue;
            }

            probes.Add(new CutProbe(node.Id, end.Endpoint, node.Addresses, end.KeyFingerprint.Length > 0));
            if (missed[KeyOf(end)] > MissedProbes && (opposite is null || _missed.GetValueOrDefault(KeyOf(opposite), 1) == 0))
            {
                found.Add(new()
                {
                    From = self.Value,
                    To = node.Id.Value,
                    Endpoint = end.Endpoint,
                    IsWitness = opposite is not null,
                });
            }
        }

        _missed = missed;
        return found;
    }

    private static (NodeId Node, string Endpoint) KeyOf(GroupMember member) => (member.Node, member.Endpoint);

    private IEnumerable<(GroupMember End, GroupMember? Opposite)> Witnessed()
    {
        List<CutLink> links = state.CutLinks;
        NodeId[] ends = [.. links.Select(link => link.Loser.Node).Union(links.Select(link => link.Peer.Node))];
        if (ends.Length is > 0 and <= MaxEnds && !ends.Contains(self) && state.Voters.Contains(self))
        {
            foreach (CutLink link in links)
            {
                yield return (link.Loser, link.Peer);
                yield return (link.Peer, link.Loser);
            }
        }
    }

    private IEnumerable<(GroupMember End, GroupMember? Opposite)> OfRefusedJoin(MemberCut cut)
    {
        if (cut.JoinerEndpoint.Length > 0 && cut.From != self.Value && cut.To != self.Value && state.Voters.Contains(self)
            && CutSides.ServedAlone(state.Groups, cut) is [var group, ..])
        {
            GroupMember member = group.Members.Single().Member;
            GroupMember joiner = member with { Node = new NodeId(cut.From), Endpoint = cut.JoinerEndpoint };
            yield return (member, joiner);

            // A refused joiner may have exited. As its own opposite it is probed, but never reported.
            yield return (joiner, joiner);
        }
    }

    private IEnumerable<(GroupMember End, GroupMember? Opposite)> NamedOnlyHere(GroupRecord group)
    {
        if (!group.IsKernelHeld
            && CutSides.Complaints(group).All(link => link.From.Member.Node == self)
            && CutSides.Complaints(group).DistinctBy(link => link.To.Member.Node).Count() > 1)
        {
            foreach ((_, GroupMemberRecord to) in CutSides.Complaints(group))
            {
                yield return (to.Member, null);
            }
        }
    }
}
