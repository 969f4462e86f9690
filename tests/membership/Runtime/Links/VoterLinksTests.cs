using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Links;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests.Links;

public sealed class VoterLinksTests
{
    [Theory]
    [InlineData(4u, true, 0, 7)]
    [InlineData(4u, false, 96, 96)]
    [InlineData(50u, true, 0, 0)]
    [InlineData(50u, false, 1, 1)]
    public void A_new_voter_of_a_large_cluster_is_linked_with_one_node_after_another(
        uint self, bool isLarge, int atOnce, int inASecond)
    {
        NodeId[] up = [.. Enumerable.Range(1, 100).Select(id => new NodeId((uint)id))];
        HashSet<NodeId> linked = [];
        VoterLinks links = new(new NodeId(self), peer => linked.Add(peer), () => isLarge);
        MonotonicTime start = default;
        links.Follow(up, new ClusterConfiguration(up[..3]), start);
        Assert.Equal(3, linked.Count);

        // The joint configuration, and then the final one.
        links.Follow(up, new ClusterConfiguration(up[..4]), start);
        links.Follow(up, new ClusterConfiguration(up[..4]), start);

        Assert.Equal(3 + atOnce, linked.Count);
        links.ConnectDue(start + TimeSpan.FromSeconds(1));
        Assert.Equal(3 + inASecond, linked.Count);
        links.ConnectDue(start + TimeSpan.FromSeconds(10));
        Assert.Equal(self == 4 ? 99 : 4, linked.Count);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(5, 5)]
    public void Links_go_both_ways_and_grow_as_voters_times_nodes(int voters, int hubs)
    {
        NodeId[] up = [.. Enumerable.Range(1, 30).Select(id => new NodeId((uint)id))];
        var configuration = new ClusterConfiguration(up[^voters..]);
        HashSet<(NodeId From, NodeId To)> links =
            [.. up.SelectMany(node => VoterLinks.PeersOf(node, up, configuration).Select(peer => (node, peer)))];

        Assert.All(links, link => Assert.Contains((link.To, link.From), links));
        Assert.All(configuration.Voters, voter => Assert.Equal(29, links.Count(link => link.To == voter)));
        Assert.Equal((hubs * 29) + ((30 - hubs) * hubs), links.Count);
    }

    [Fact]
    public async Task A_node_without_a_vote_has_both_connections_with_every_voter_before_any_election()
    {
        await using var cluster = new TestCluster();
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Quorum = node.Options.Quorum with { VotersWanted = 3 } };
            await node.StartAsync();
        }

        await cluster.WaitUntilUpAsync();
        (TestNode learner, NodePeer peer) = cluster.Newcomer(4);
        var add = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { peer.Addresses[0].ToString() } };
        await cluster[1].Runtime.SubmitAsync(
            new Command { RequiredLevel = FeatureLevels.Membership, NodeAdd = add }, TestContext.Current.CancellationToken);
        await learner.StartAsync();

        await Eventually.Holds(
            () => cluster.Nodes.Append(learner).All(
                node => node.Runtime.Peers.Count(link => link.Paths is [{ IsConnected: true, Connects: >= 2 }]) == 3),
            "all links");
        Assert.Equal(3, await learner.Runtime.ReadAsync((node, _) => node.State.Voters.Count, CancellationToken.None));
    }
}
