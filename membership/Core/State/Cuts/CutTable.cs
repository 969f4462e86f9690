using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The cuts that a side has given way to. No member reports them any more, so they are kept until the daemons find them open
/// (<see cref="CutProber"/>). Meanwhile they are shown (L4), and no join may bring them back into a group.
/// </summary>
internal sealed class CutTable(StateContext context, NodeTable nodes, GroupTable groups)
{
    private readonly List<MemberCut> _cuts = [];

    public bool IsEmpty => _cuts.Count == 0;

    /// <summary>Oldest first. A cut outlasts a reboot, but says nothing while one of its nodes is not up.</summary>
    public IEnumerable<MemberCut> Lasting => _cuts.Where(
        cut => NodeOf(cut.From) is { State: NodeLifeState.Up } && NodeOf(cut.To) is { State: NodeLifeState.Up });

    public void Add(CutLink link)
    {
        foreach ((GroupMember from, GroupMember to) in new[] { (link.Loser, link.Peer), (link.Peer, link.Loser) })
        {
            MemberCut cut = FindOrAdd(from.Node.Value, to.Node.Value, to.Endpoint, link.Loser.Node.Value);
            if (!cut.Groups.Contains(link.Group.Name))
            {
                cut.Groups.Add(link.Group.Name);
            }
        }
    }

    public CommandOutcome Report(CutReport report)
    {
        if (report.IsOpen)
        {
            _cuts.RemoveAll(cut => (cut.From, cut.To, cut.Endpoint) == (report.From, report.To, report.Endpoint));
        }
        else
        {
            bool isWitness = report.IsWitness && context.FeatureLevel >= FeatureLevels.TestedPaths;
            MemberCut cut = FindOrAdd(report.From, report.To, report.Endpoint, loser: isWitness ? report.To : report.From);
            cut.JoinerEndpoint = context.FeatureLevel >= FeatureLevels.TestedPaths ? report.JoinerEndpoint : "";
        }

        return context.Accepted();
    }

    /// <summary>The lock manager that the cut leads to has given way in these groups, even if it had won them before.</summary>
    public void Reverse(MemberCut cut, List<string> lost)
    {
        _cuts.Remove(cut);
        _cuts.RemoveAll(back =>
            (back.From, back.To, back.Loser) == (cut.To, cut.From, cut.From) && back.Groups.All(lost.Contains));
        MemberCut reversed = FindOrAdd(cut.From, cut.To, cut.Endpoint, loser: cut.To);
        reversed.Groups.AddRange(lost.FindAll(group => !reversed.Groups.Contains(group)));
    }

    public CommandOutcome? Refuse(GroupJoin join) =>
        RefusalOf(join) is { } reason ? context.Refused(OutcomeCode.Conflict, reason) : null;

    /// <summary>Null if no cut is in the way of this join.</summary>
    public string? RefusalOf(GroupJoin join)
    {
        IReadOnlyCollection<GroupMemberRecord> members = groups.Find(join.Group)?.Members ?? [];
        if (IsEmpty || join.Adopts || members.Any(each => each.Nonce == join.Nonce && each.Member.Node.Value == join.Node))
        {
            return null;
        }

        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.RejoinAcrossCut))
        {
            return null;
        }

        return Lasting.FirstOrDefault(cut => IsLost(cut, join) || members.Any(each => Separates(cut, join, each.Member)))
            is { } found
            ? $"group {join.Group} can't be joined while {NodeOf(found.From)!.Name} is cut off from {NodeOf(found.To)!.Name} "
                + $"at {found.Endpoint}; fix the network or the firewall between them, and join again"
            : null;
    }

    public void Save(SavedState saved) => saved.Cuts.AddRange(_cuts);

    public void Restore(SavedState saved)
    {
        _cuts.Clear();
        _cuts.AddRange(saved.Cuts);
    }

    private static bool Separates(MemberCut cut, GroupJoin join, GroupMember member) =>
        (cut.From, cut.To, cut.Endpoint) == (join.Node, member.Node.Value, member.Endpoint)
        || (cut.From, cut.To, cut.Endpoint) == (member.Node.Value, join.Node, join.Endpoint);

    // Also while the group is empty, or it would change sides whenever a lock manager restarts. A drain hands it over.
    // That the loser was not reached at one endpoint says nothing about another.
    private bool IsLost(MemberCut cut, GroupJoin join) =>
        cut.Loser == join.Node && cut.Groups.Contains(join.Group) && (cut.From == join.Node || cut.Endpoint == join.Endpoint)
        && !NodeOf(cut.From == cut.Loser ? cut.To : cut.From)!.IsDraining;

    private MemberCut FindOrAdd(uint from, uint to, string endpoint, uint loser)
    {
        _cuts.RemoveAll(each => NodeOf(each.From) is null || NodeOf(each.To) is null);
        if (_cuts.Find(each => (each.From, each.To, each.Endpoint, each.Loser) == (from, to, endpoint, loser)) is not { } cut)
        {
            cut = new MemberCut { From = from, To = to, Endpoint = endpoint, Loser = loser, SinceUnixMs = context.AtUnixMs };
            _cuts.Add(cut);
        }

        return cut;
    }

    private NodeRecord? NodeOf(uint number) => nodes.Find(new NodeId(number));
}
