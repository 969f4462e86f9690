using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Cluster;

/// <summary>What decides how a node without quorum can continue.</summary>
/// <param name="Voters">
/// As the newest log entry has them. After a restart the applied state is older, until there is a leader.
/// </param>
/// <param name="DataFolder">The node's data folder.</param>
/// <param name="ConfirmablePeer">The other of two nodes, if a confirmation lets this one continue alone.</param>
/// <param name="Wait">What one of two nodes waits for; empty if nothing.</param>
internal sealed record QuorumFacts(
    ClusterConfiguration Voters, string DataFolder, string? ConfirmablePeer = null, string Wait = "")
{
    /// <summary>Runs on the node's loop.</summary>
    public static QuorumFacts Of(ClusterNode node, string dataFolder, MonotonicTime now) =>
        new(node.Log.Configuration, dataFolder, node.ConfirmablePeer(now), node.StandoffState(now));

    /// <summary>For a node of which only the applied votes are known.</summary>
    public static QuorumFacts Of(IReadOnlyDictionary<uint, int> applied)
    {
        Dictionary<NodeId, int> votes = applied.ToDictionary(voter => new NodeId(voter.Key), voter => voter.Value);
        return new(new ClusterConfiguration(votes.Keys, votes: votes), "DATA-FOLDER");
    }
}
