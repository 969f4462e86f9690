using Cluster.Consensus;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests.Links;

public sealed class IdleLinksTests
{
    [Theory]
    [InlineData(4, 18)]
    [InlineData(5, 20)]
    public async Task Of_five_initial_members_the_two_without_a_vote_disconnect_unless_the_cluster_is_small(int mesh, int links)
    {
        await using var cluster = new TestCluster(5);
        TimeSpan idleAfter = TimeSpan.FromMilliseconds(200);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with
            {
                Quorum = node.Options.Quorum with { VotersWanted = 3 },
                MaxMeshNodes = mesh,
                LinkIdleAfter = idleAfter,
            };
            await node.StartAsync();
        }

        await cluster.WaitUntilUpAsync();
        await Task.Delay(4 * idleAfter, TestContext.Current.CancellationToken);

        await Eventually.Holds(
            () => cluster.Nodes.Sum(node => node.Runtime.Peers.Count(peer => peer.IsConnected || peer.IsHeard)) == links,
            $"{links} links");
        NodeId[] voters = await cluster[1].Runtime.ReadAsync((node, _) => node.State.Voters.ToArray(), CancellationToken.None);
        PeerLinkStatus[] all = [.. cluster.Nodes.SelectMany(node => node.Runtime.Peers)];
        Assert.All(all.Where(peer => voters.Contains(peer.Node)), peer => Assert.Equal(2, peer.Paths[0].Connects));
        Assert.All(all, peer => Assert.Null(peer.Paths[0].Failure));
    }

    [Fact]
    public async Task One_probe_over_a_closed_link_reaches_a_peer_that_has_restarted_meanwhile()
    {
        using TemporaryFolder folder = new();
        NodePeer one = new(new NodeId(1), "n1", "127.0.0.1", FreePorts.Take());
        NodePeer two = new(new NodeId(2), "n2", "127.0.0.1", FreePorts.Take());
        NodePeer[] absent = [.. Enumerable.Range(3, 15).Select(id => new NodePeer(new((uint)id), $"n{id}", two.Addresses))];
        await using LinkEnd prober = new(folder["data"], one, [two, .. absent]);
        await using (LinkEnd former = new(folder["data"], two, [one]))
        {
            await prober.ReachesAsync(former, "the first contact");
        }

        await Eventually.Holds(() => prober.StatusOf(2).Paths[0].Failure is not null, "the link to break");
        MonotonicTime now = default;
        await Eventually.Holds(
            () =>
            {
                prober.Links.Idle.Sweep(_ => false, now += TimeSpan.FromMinutes(1));
                return prober.StatusOf(2) is { IsConnected: false, LastError: null };
            },
            "the link to stop dialling");

        await using LinkEnd restarted = new(folder["data"], two, [one]);
        prober.Ping(2);

        await Eventually.Holds(() => restarted.ReceivedFrom(1) == 1, "the probe");
    }
}
