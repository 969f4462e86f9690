using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Asks which failures this cluster, or the one described here, survives. Nothing is changed.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record QuorumSimulationRequest
{
    /// <summary>The nodes, ordered by id. Default: the cluster's nodes, with its settings.</summary>
    public IReadOnlyList<SimulatedNode>? Nodes { get; init; }

    /// <summary>Two-node mode. Default: the cluster's setting, or false when nodes are given.</summary>
    public bool? TwoNode { get; init; }

    /// <summary>In two-node mode, the node that fences first when both are running but have lost contact. Default: the cluster's setting, or the first node.</summary>
    public string? Favoured { get; init; }

    /// <summary>Last man standing: a fenced voter that stays down loses its vote, down to three voters (two in two-node mode). Default: the cluster's setting, or false.</summary>
    public bool? LastManStanding { get; init; }

    /// <summary>Wait-for-all: nothing is done after a cold start until all were seen. Default: the cluster's setting, or false.</summary>
    public bool? WaitForAll { get; init; }

    /// <summary>The maximum number of nodes that become voters automatically. Default: the cluster's setting, or the number of voters.</summary>
    public int? VotersWanted { get; init; }

    /// <summary>Nodes that fail. The response shows the outcome both if they fail simultaneously and if they fail in this order.</summary>
    public IReadOnlyList<string>? Fail { get; init; }

    /// <summary>The sides of a partition, each a list of nodes; nodes on no side count as failed. The response shows which side continues.</summary>
    public IReadOnlyList<IReadOnlyList<string>>? Partition { get; init; }
}

/// <summary>A node in a quorum simulation.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SimulatedNode
{
    /// <summary>Its name. Required.</summary>
    public string? Name { get; init; }

    /// <summary>Its vote weight while it is a voter, 1 to 1000. Default: 1.</summary>
    public int? Votes { get; init; }

    /// <summary>Whether it is a learner, which does not vote and replaces a fenced voter that stays down. Default: false.</summary>
    public bool? Learner { get; init; }

    /// <summary>Whether it votes but runs no lock manager. Default: false.</summary>
    public bool? Arbiter { get; init; }

    /// <summary>Whether a fence device can stop it. Default: true.</summary>
    public bool? CanBeFenced { get; init; }
}
