using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Planning;

/// <summary>Answers what a cluster survives. Pure.</summary>
public static class QuorumQuestion
{
    /// <summary>The voters whose failure would cost the quorum now. Only for a daemon that has no forecast.</summary>
    public static string[] LastVoters(ClusterDocument cluster)
    {
        QuorumDocument quorum = cluster.Quorum;
        ILookup<bool, string> counts = cluster.Nodes.Where(node => node.Voting).ToLookup(
            node => node is { State: NodeState.Up, Suspect: null }
                && quorum.NotHeard?.Contains(node.Name) != true && !quorum.VotersWithoutLog.Contains(node.Name),
            node => node.Name);
        if (!counts[true].Any())
        {
            return [];
        }

        var simulator = new QuorumSimulator(DesignOf(AboutVoters(cluster), cluster));
        return [.. counts[true].Where(name => simulator.FailAtOnce([.. counts[false], name]).Verdict == QuorumVerdict.NoQuorum)];
    }

    /// <summary>Answers a question.</summary>
    /// <param name="request">The question.</param>
    /// <param name="cluster">The cluster that it is about when it names no nodes; null when there is none to ask.</param>
    /// <exception cref="ArgumentException">The question makes no sense; the message says why and what to write.</exception>
    public static QuorumSimulationDocument Answer(QuorumSimulationRequest request, ClusterDocument? cluster) =>
        Answer(request, cluster, forecast: null);

    /// <summary>Answers a question about a cluster, whose forecast knows who would be fenced, and who goes first.</summary>
    /// <inheritdoc cref="Answer(QuorumSimulationRequest, ClusterDocument?)"/>
    public static QuorumSimulationDocument Answer(
        QuorumSimulationRequest request, ClusterDocument? cluster, ForecastDocument? forecast)
    {
        if (request.Fail?.Any(string.IsNullOrWhiteSpace) == true
            || request.Partition?.Any(side => side is null || side.Any(string.IsNullOrWhiteSpace)) == true)
        {
            throw new ArgumentException("a name in 'fail' or 'partition' is missing or blank; name one of the nodes");
        }

        Dictionary<string, string> unfenced = (forecast?.Nodes ?? [])
            .Where(node => node.Hang.Obstacle is { Kind: not FailoverObstacle.Votes })
            .ToDictionary(node => node.Node, node => node.Hang.Obstacle!.Reason);
        QuorumDesign design = DesignOf(
            request with { Favoured = request.Favoured ?? forecast?.FirstTurn }, request.Nodes is null ? cluster : null);
        string[] reasons =
        [
            .. design.Nodes.Where(node => node.CanBeFenced && unfenced.ContainsKey(node.Name)).Take(LargeCluster.MaxSmall)
                .Select(node => $"If {node.Name} failed now, it would wait for an operator: {unfenced[node.Name]}."),
        ];
        design = design with
        {
            Nodes = [.. design.Nodes.Select(node => unfenced.ContainsKey(node.Name) ? node with { CanBeFenced = false } : node)],
        };
        var simulator = new QuorumSimulator(design);
        QuorumSimulation simulation = simulator.Simulate();
        int lastStart = simulation.ColdStarts.Select(start => start.Best).TakeWhile(best => best != ColdStartVerdict.NoQuorum).Count();
        return new QuorumSimulationDocument
        {
            Nodes = [.. design.Nodes.Select(Document)],
            TwoNode = design.TwoNode,
            LastManStanding = design.LastManStanding,
            WaitForAll = design.WaitForAll,
            Voters = simulation.Voters,
            Votes = simulation.Votes,
            Needed = simulation.Needed,
            Simultaneous = Document(simulation.Simultaneous),
            Successive = simulation.Successive is { } successive ? Document(successive) : null,
            Survived = simulation.Survived,
            Fatal = simulation.Fatal,
            SinglePointsOfFailure = [.. simulation.SinglePoints.Select(point => new SinglePointDocument(point.Node, (SinglePointHarm)point.Reason))],
            ColdStarts =
            [
                .. simulation.ColdStarts.Take(lastStart + 1)
                    .Select(start => new ColdStartDocument(start.Missing, (ColdStartOutcome)start.Worst, (ColdStartOutcome)start.Best)),
            ],
            Partitions = simulation.Partitions is { } partitions ? [.. partitions.Select(Document)] : null,
            AtOnce = request.Fail is { Count: > 0 } failed ? Document(simulator.FailAtOnce(failed)) : null,
            InTurn = request.Fail is { Count: > 1 } order ? [.. simulator.FailInTurn(order).Select(Document)] : null,
            Partition = request.Partition is { Count: > 0 } sides ? Document(simulator.Split(sides)) : null,
            Remarks =
            [
                .. QuorumRemarks.About(design, simulation, (request.Nodes is null ? cluster?.Engine : null)?.Traits()),
                .. reasons,
            ],
        };
    }

    /// <summary>Asks which voters a cluster can lose at once. A few learners stand for all those of a large cluster.</summary>
    public static QuorumSimulationRequest AboutVoters(ClusterDocument cluster) => !cluster.IsLarge() ? new() : new()
    {
        Nodes =
        [
            .. cluster.Nodes.Where(node => node.Voting)
                .Concat(cluster.Nodes.Where(node => !node.Voting).Take(LargeCluster.MaxSmall))
                .Select(node => Document(Node(node))),
        ],
        TwoNode = cluster.Quorum.Policy?.TwoNode,
        Favoured = FavouredIn(cluster),
        VotersWanted = (int?)cluster.Quorum.Policy?.VotersWanted,
    };

    private static QuorumDesign DesignOf(QuorumSimulationRequest request, ClusterDocument? cluster) => new()
    {
        Nodes = request.Nodes is { } given ? [.. given.Select(Node)]
            : cluster is not null ? [.. cluster.Nodes.Select(Node)]
            : throw new ArgumentException("no nodes are named and there is no cluster to ask; name the nodes"),
        TwoNode = request.TwoNode ?? cluster?.Quorum.Policy?.TwoNode ?? false,
        Favoured = request.Favoured ?? FavouredIn(cluster),
        LastManStanding = request.LastManStanding ?? cluster?.Quorum.Policy?.LastManStanding ?? false,
        WaitForAll = request.WaitForAll ?? cluster?.Quorum.Policy?.WaitForAll ?? false,
        VotersWanted = request.VotersWanted ?? (int?)cluster?.Quorum.Policy?.VotersWanted,
    };

    /// <summary>The one that counts most, and of those that count alike the one that the cluster's setting names, if it votes (still). Null: the first.</summary>
    private static string? FavouredIn(ClusterDocument? cluster)
    {
        string label = cluster?.Quorum.Policy?.TwoNodePriority ?? "";
        NodeDocument[] voters = [.. (cluster?.Nodes ?? []).Where(node => node.Voting)];
        uint most = voters.Select(node => FirstTurn.PriorityOf(node.Labels, label)).DefaultIfEmpty().Max();
        NodeDocument[] first = [.. voters.Where(node => FirstTurn.PriorityOf(node.Labels, label) == most)];
        return (Array.Find(first, node => node.Name == cluster?.Quorum.Policy?.TwoNodeFavoured) ?? (most > 0 ? first[0] : null))?.Name;
    }

    private static QuorumNode Node(SimulatedNode? node) => new(node?.Name ?? "", node?.Votes ?? 1)
    {
        IsArbiter = node?.Arbiter ?? false,
        IsLearner = node?.Learner ?? false,
        CanBeFenced = node?.CanBeFenced ?? true,
    };

    private static QuorumNode Node(NodeDocument node) => new(node.Name, node.Votes)
    {
        IsLearner = !node.Voting,
        IsArbiter = node.Arbiter && node.Voting,
        CanBeFenced = node.FenceLevels.Count > 0,
    };

    private static SimulatedNode Document(QuorumNode node) =>
        new() { Name = node.Name, Votes = node.Votes, Learner = node.IsLearner, Arbiter = node.IsArbiter, CanBeFenced = node.CanBeFenced };

    private static FailureCountDocument Document(QuorumCount count) => new(count.Guaranteed, count.Possible);

    private static FailureDocument Document(QuorumFailure failure) => new(
        failure.Failed, failure.IsSurvived, (QuorumOutcome)failure.Verdict, failure.Votes, failure.Needed, failure.Unproven);

    private static PartitionDocument Document(QuorumPartition partition) => new(
        partition.Sides,
        partition.Winner is { } winner ? partition.Sides[winner] : null,
        (QuorumOutcome)partition.Verdict,
        partition.Unproven);
}
