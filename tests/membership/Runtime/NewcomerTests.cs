using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>A machine comes, votes, comes back, and goes for good.</summary>
public class NewcomerTests
{
    protected virtual ConsensusEngine Engine => ConsensusEngine.BuiltIn;

    [Fact]
    public async Task A_node_that_is_added_votes_comes_back_from_its_folder_and_leaves_without_a_trace()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: Engine);
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel >= FeatureLevels.Membership), "the level to be raised everywhere");
        (TestNode newcomer, NodePeer peer) = cluster.Newcomer(4);

        await SubmitAsync(cluster, new Command
        {
            RequiredLevel = FeatureLevels.Membership,
            NodeAdd = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { peer.Addresses.Select(address => address.ToString()) } },
        });
        await newcomer.StartAsync();

        await newcomer.WaitUntilUpAsync();
        await Eventually.Holds(async () => await VotersAsync(cluster[1]) == "1 2 3 4", "the newcomer to vote");
        await cluster[2].WaitForEventAsync(e => e.NodeUp?.Name == "n4", "the newcomer");

        await newcomer.KillAsync();
        await newcomer.StartAsync();
        await newcomer.WaitUntilUpAsync();

        await SubmitAsync(cluster, new Command
        {
            RequiredLevel = FeatureLevels.Membership,
            NodeConfigure = new NodeConfigure { Node = 4, Draining = true, Who = "ann" },
        });
        await Eventually.Holds(() => newcomer.Runtime.ReadAsync((node, _) => node.State.FindNode("n4")!.IsDraining, CancellationToken.None), "the newcomer to know");
        Assert.True(await newcomer.StopAsync());
        await Eventually.Ends(cluster[1].Runtime.CatchUpAsync(CancellationToken.None), "n1 to know what the newcomer knew");

        Assert.Equal("1 2 3", await VotersAsync(cluster[1]));
        await SubmitAsync(cluster, new Command { RequiredLevel = FeatureLevels.Membership, NodeRemove = new NodeRemove { Node = 4, Who = "ann" } });
        await Eventually.Holds(
            () => cluster[1].Runtime.ReadAsync((node, _) => !node.Log.Configuration.IsMember(new NodeId(4)), CancellationToken.None), "the newcomer to take no part");
        Assert.DoesNotContain(cluster[1].Seen(), e => e.FenceOpened is { Name: not "n4" });
    }

    [Fact]
    public async Task A_founder_that_is_configured_as_an_arbiter_votes_and_takes_no_lock_manager()
    {
        await using var cluster = new TestCluster(engine: Engine);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Arbiters = [new NodeId(3)] };
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        foreach (TestNode node in cluster.Nodes)
        {
            await Eventually.Holds(
                () => node.Runtime.ReadAsync((core, _) => core.State is { Settings.Version: 1 } state && state.FindNode("n3")!.IsArbiter, CancellationToken.None),
                $"{node.Name} to know of the settings and the arbiter");
        }

        Assert.Equal("1 2 3", await VotersAsync(cluster[1]));
        MembershipClient client = await cluster.ConnectAsync(cluster[3]);
        MembershipException refusal = await Assert.ThrowsAsync<MembershipException>(() => client.JoinGroupAsync(new GroupJoinOptions("g", "none"), CancellationToken.None));
        Assert.Contains("n3 is an arbiter", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task SubmitAsync(TestCluster cluster, Command command)
    {
        CommandOutcome outcome = await Eventually.Ends(cluster[1].Runtime.SubmitAsync(command, CancellationToken.None), "the command");
        Assert.True(outcome.Accepted, outcome.Detail);
    }

    private static Task<string> VotersAsync(TestNode node) =>
        node.Runtime.ReadAsync((core, _) => string.Join(' ', core.State.Voters.Select(voter => voter.Value)), CancellationToken.None);
}
