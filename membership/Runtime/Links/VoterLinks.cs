using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>
/// Connects every node with every voter, both ways, so that an election, a new leader's first commit, its leases and its probes
/// need no new connection. An idle connection wakes no thread. On the loop's thread.
/// </summary>
internal sealed class VoterLinks(NodeId self, Action<NodeId> keepConnected)
{
    // With fewer voters, other nodes are linked in their place: a leader needs members that can probe for it.
    private const int MinHubs = 3;

    private Epoch _epoch;
    private ClusterConfiguration? _configuration;

    /// <summary>
    /// Waits for the join, because a log that is being replayed names former voters. A node that is not up is not dialled for
    /// the first time, since failing attempts cost CPU time.
    /// </summary>
    public void Observe(ClusterNode node, bool havePeersChanged)
    {
        ClusterState state = node.State;
        _configuration = havePeersChanged ? null : _configuration;
        if (node.Incarnation == Incarnation.None
            || (_epoch == state.Epoch && ReferenceEquals(_configuration, state.Configuration)))
        {
            return;
        }

        (_epoch, _configuration) = (state.Epoch, state.Configuration);
        NodeId[] up = [.. state.Nodes.Where(each => each.State == NodeLifeState.Up).Select(each => each.Id)];
        foreach (NodeId peer in PeersOf(self, up, state.Configuration))
        {
            keepConnected(peer);
        }
    }

    /// <summary>The nodes that one node stays connected to.</summary>
    public static IEnumerable<NodeId> PeersOf(NodeId node, NodeId[] up, ClusterConfiguration configuration)
    {
        int missing = MinHubs - configuration.Voters.Length;
        NodeId[] hubs = [.. up.Where(configuration.IsVoter), .. up.Where(id => !configuration.IsVoter(id)).Order().Take(missing)];
        return (hubs.Contains(node) ? up : hubs).Where(peer => peer != node);
    }
}
