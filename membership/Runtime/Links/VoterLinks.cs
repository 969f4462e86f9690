using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Runtime.Links;

/// <summary>
/// Connects every node with every voter, both ways, so that an election, a new leader's first commit, its leases and its probes
/// need no new connection. An idle connection wakes no thread. On the loop's thread.
/// </summary>
internal sealed class VoterLinks(NodeId self, Action<NodeId> keepConnected, Func<bool> isLargeCluster)
{
    // With fewer voters, other nodes are linked in their place: a leader needs members that can probe for it.
    private const int MinHubs = 3;

    private readonly StaggeredLinks _staggered = new();
    private Epoch _epoch;
    private ClusterConfiguration? _configuration;
    private NodeId[] _hubs = [];

    /// <summary>Whether the link to a peer must stay open. All must while this node is no member.</summary>
    public bool Needs(NodeId peer) => _configuration is null || _hubs.Contains(self) || _hubs.Contains(peer);

    /// <summary>
    /// Waits for the join, because a log that is being replayed names former voters. A node that is not up is not dialled for
    /// the first time, since failing attempts cost CPU time.
    /// </summary>
    public void Observe(ClusterNode node, NodeEffects effects, MonotonicTime now)
    {
        ClusterState state = node.State;
        if (node.Incarnation == Incarnation.None)
        {
            _configuration = null;
        }
        else if (effects.PeersChanged || effects.Restored is not null || !ReferenceEquals(_configuration, state.Configuration)
            || (state.Configuration.Voters.Length < MinHubs && _epoch != state.Epoch))
        {
            _epoch = state.Epoch;
            NodeId[] up = [.. state.Nodes.Where(each => each.State == NodeLifeState.Up).Select(each => each.Id)];
            Follow(up, state.Configuration, now);
        }
        else
        {
            foreach (ClusterEvent each in effects.Events)
            {
                if (each.NodeUp is { } joined && Needs(new NodeId(joined.Node)))
                {
                    keepConnected(new NodeId(joined.Node));
                }
            }
        }

        ConnectDue(now);
    }

    /// <summary>Takes the members and the voters after a change.</summary>
    public void Follow(NodeId[] up, ClusterConfiguration configuration, MonotonicTime now)
    {
        NodeId[] hubs = HubsOf(up, configuration);
        foreach (NodeId peer in PeersOf(self, up, configuration))
        {
            NodeId spoke = hubs.Contains(self) ? peer : self;
            if (isLargeCluster() && !hubs.Contains(spoke) && (!Needs(peer) || _staggered.Contains(peer)))
            {
                _staggered.Add(peer, Array.IndexOf(up, spoke), now);
            }
            else
            {
                keepConnected(peer);
            }
        }

        (_hubs, _configuration) = (hubs, configuration);
    }

    public void ConnectDue(MonotonicTime now)
    {
        foreach (NodeId peer in _staggered.TakeDue(now))
        {
            if (Needs(peer))
            {
                keepConnected(peer);
            }
        }
    }

    /// <summary>The nodes that one node stays connected to.</summary>
    public static IEnumerable<NodeId> PeersOf(NodeId node, NodeId[] up, ClusterConfiguration configuration)
    {
        NodeId[] hubs = HubsOf(up, configuration);
        return (hubs.Contains(node) ? up : hubs.Intersect(up)).Where(peer => peer != node);
    }

    private static NodeId[] HubsOf(NodeId[] up, ClusterConfiguration configuration) =>
    [
        .. configuration.Voters.Union(configuration.OutgoingVoters),
        .. up.Where(id => !configuration.IsVoter(id)).Order().Take(MinHubs - configuration.Voters.Length),
    ];
}
