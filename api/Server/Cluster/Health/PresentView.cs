using Cluster.Api.Contract;
using Cluster.Runtime;

namespace Cluster.Api.Server.Cluster;

/// <summary>Separates what a node knows now from what it knew last: who is heard, which votes count, what is stale.</summary>
internal static class PresentView
{
    public static ClusterDocument Of(ClusterDocument known, LocalFacts facts)
    {
        // A daemon that has not joined counts as quorate once it knows a leader, but may be far behind in the log.
        bool isStale = !known.Quorum.Quorate || (!known.Quorum.Lease.Held && known.Quorum.Role != ConsensusRole.Leader);
        TimeSpan? age = isStale ? facts.SinceQuorum : null;
        ClusterDocument view = known with
        {
            Watchdog = facts.Watchdog,
            Quorum = known.Quorum with { Stale = isStale, StaleSince = facts.Now - age, StaleMs = Ms(age) },
        };
        NodeDocument[] nodes =
        [
            .. view.Nodes.Select(node => ReadinessAdvice.Qualify(
                node with { Stale = isStale, Contact = ContactOf(node, view, facts) }, view, facts.OwnReadiness)),
        ];
        NodeDocument[] voters = [.. nodes.Where(node => view.Quorum.Voters.Contains(node.Name))];
        NodeDocument[] counted = [.. voters.Where(node => Counts(node, view.Quorum))];
        return view with
        {
            Nodes = nodes,
            Quorum = view.Quorum with
            {
                VotesUp = counted.Sum(node => facts.Votes.GetValueOrDefault(node.Id, node.Votes)),
                VotersUp = counted.Length,
                NotHeard = [.. voters.Where(node => !IsHeard(node)).Select(node => node.Name)],
            },
        };
    }

    public static bool IsHeard(NodeDocument node) => node.Contact is { Kind: not ContactKind.None };

    private static bool Counts(NodeDocument voter, QuorumDocument quorum) =>
        IsHeard(voter) && (quorum.Stale || voter is { State: NodeState.Up, Suspect: null })
        && !quorum.VotersWithoutLog.Contains(voter.Name);

    private static NodeContactDocument ContactOf(NodeDocument node, ClusterDocument view, LocalFacts facts)
    {
        if (node.Name == view.AnsweredBy)
        {
            return new NodeContactDocument(ContactKind.Self);
        }

        PeerLinkStatus? link = facts.Peers.GetValueOrDefault(node.Id);

        // A lease can be shorter than the limit, and the silence that made a node suspect is no contact.
        bool isDirect = link?.SilentFor <= MaxSilence(view.Quorum, facts)
            && (node.Suspect is null || link.SilentFor < facts.Timing.Lease);

        // Followers exchange a message only now and then, which is no lasting contact.
        isDirect &= !(link?.HeardFor < MaxSilence(view.Quorum, facts) && IsHeardByLeader(node, view, link));
        return isDirect ? Lasting(ContactKind.Direct, link!.HeardFor)
            : IsHeardByLeader(node, view, link) ? new NodeContactDocument(ContactKind.ViaLeader)
            : Lasting(ContactKind.None, Silence(node, link, facts));

        NodeContactDocument Lasting(ContactKind kind, TimeSpan? time) => new(kind, facts.Now - time, Ms(time));
    }

    /// <summary>A follower may not have heard another for hours, so the leader's figure counts where it is shorter.</summary>
    private static TimeSpan? Silence(NodeDocument node, PeerLinkStatus? link, LocalFacts facts) =>
        node.Suspect is { } suspicion && suspicion.Since < facts.Now && !(link?.SilentFor < facts.Now - suspicion.Since)
            ? facts.Now - suspicion.Since
            : link?.SilentFor;

    /// <summary>
    /// A member asks its leader for a lease, and a voter without a leader asks for votes, well within this. Quorum can be lost
    /// sooner, and the nodes that fell silent then must not count: so a message must be from the later half of the time since.
    /// </summary>
    public static TimeSpan MaxSilence(QuorumDocument quorum, LocalFacts facts)
    {
        TimeSpan elections = 2 * facts.Timing.ElectionTimeoutMax;
        TimeSpan limit = facts.Timing.Lease > elections ? facts.Timing.Lease : elections;
        return !quorum.Quorate && facts.SinceQuorum is { } since && since / 2 < limit ? since / 2 : limit;
    }

    /// <summary>The leader declares a silent member down, but not at once after a cold start, nor without commits.</summary>
    private static bool IsHeardByLeader(NodeDocument node, ClusterDocument view, PeerLinkStatus? link) =>
        node is { State: NodeState.Up, Suspect: null, Leader: false }
        && view.Quorum is { Stale: false, Role: not ConsensusRole.Leader }
        && !ClusterIndex.Of(view).StallsOf(node.Name).Contains(LogStallKind.Silent)
        && !(link is { IsConnected: false, IsHeard: false } && link.Paths.Any(path => path.Failure is not null));

    private static long? Ms(TimeSpan? time) => (long?)time?.TotalMilliseconds;
}
