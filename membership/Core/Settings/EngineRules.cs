using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>What a cluster can't have on an engine that lacks the capability. Pure: the same answer on every node.</summary>
internal static class EngineRules
{
    /// <summary>Why a cluster of so many nodes can't run with this policy; null when it can.</summary>
    public static string? RefusalOf(EngineTraits engine, QuorumPolicy quorum, int nodes) =>
        (quorum.TwoNode ? engine.Refusal(EngineCapabilities.TwoNode, "quorum.twoNode") : null)
        ?? (quorum.LastManStanding ? engine.Refusal(EngineCapabilities.LastManStanding, "quorum.lastManStanding") : null)
        ?? engine.RefusalOfNodes(nodes, "nodes")
        ?? engine.RefusalOfVoters(quorum.VotersWanted, nodes, "quorum.votersWanted");

    /// <summary>Why a node can't have so many votes; null when it can.</summary>
    public static string? RefusalOfVotes(EngineTraits engine, string node, long votes) =>
        votes > 1 ? engine.Refusal(EngineCapabilities.Weights, $"votes: {votes} for {node}") : null;

    /// <summary>Why a node can't start with this state and these settings; null when it can.</summary>
    public static string? RefusalOf(ClusterState state, ClusterSettings settings) =>
        RefusalOf(state.Engine, settings.Quorum, state.Nodes.Count)
        ?? state.Nodes.Select(node => RefusalOfVotes(state.Engine, node.Name, node.Votes)).FirstOrDefault(why => why is not null);
}
