using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Nodes with builds of different age.</summary>
[Tier(Tier.Default)]
public sealed class FeatureLevelTests
{
    [Fact]
    public async Task The_cluster_runs_at_what_its_oldest_member_understands_until_that_is_upgraded()
    {
        await using var cluster = new TestCluster();
        cluster[3].Options = cluster[3].Options with { FeatureLevel = FeatureLevels.Baseline };
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        await AllKnowAllAsync(cluster);
        Assert.All(cluster.Nodes, node => Assert.Equal(FeatureLevels.Baseline, node.Runtime.Status.FeatureLevel));
        MembershipException early = await Assert.ThrowsAsync<MembershipException>(
            () => Member.JoinAsync(cluster, cluster[1], new GroupJoinOptions(ServiceNames.SupervisorGroup, "supervisor")));
        Assert.Contains(ServiceNames.NeedsLevel, early.Message, StringComparison.Ordinal);

        Assert.True(await cluster[3].StopAsync(), string.Join('\n', cluster[3].Log.Lines));
        cluster[3].Options = cluster[3].Options with { FeatureLevel = FeatureLevels.Understood };
        await cluster[3].StartAsync();

        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the level to be raised everywhere");
        Assert.Contains(cluster[1].Log.Lines, line => line.Contains($"runs at feature level {FeatureLevels.Understood}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_that_is_too_old_is_refused_and_both_sides_say_why()
    {
        await using var cluster = new TestCluster();
        TestNode old = cluster[3];
        old.Options = old.Options with { FeatureLevel = FeatureLevels.First };
        foreach (TestNode node in new[] { cluster[1], cluster[2] })
        {
            node.Options = node.Options with { Timing = TestCluster.Timing with { StartupGrace = TimeSpan.Zero }, AbsentFounders = [old.Id] };
        }

        await Task.WhenAll(cluster[1].StartAsync(), cluster[2].StartAsync());
        await Eventually.Holds(
            () => cluster.Nodes.Where(node => node.IsRunning).All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood),
            "the level to be raised");

        await old.StartAsync();

        // It answers the leader, whichever that is, and has nothing to say to the other.
        await Eventually.Holds(
            () => new[] { cluster[1], cluster[2] }.Any(node => node.Log.Lines.Any(
                line => line.Contains($"node 3 understands feature level 1, but the cluster runs at {FeatureLevels.Understood}", StringComparison.Ordinal))),
            "the refusal to be told");
        await Eventually.Holds(
            () => old.Runtime.Peers.Any(peer => peer.LastError?.Contains("install the other nodes' release", StringComparison.Ordinal) == true),
            "the refusal to be known to the old node");
        Assert.Equal(Incarnation.None, old.Runtime.Status.Incarnation);
    }

    [Fact]
    public async Task An_old_node_that_leaves_ends_in_good_order_although_the_others_go_on_to_a_level_it_does_not_understand()
    {
        await using var cluster = new TestCluster();
        TestNode old = cluster[3];
        ConcurrentQueue<string> failures = [];
        old.Options = old.Options with { FeatureLevel = FeatureLevels.Baseline, FailFast = (what, reason) => failures.Enqueue($"{what}: {reason.Message}") };

        // One of the others is to lead: the old node itself would raise nothing.
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        while (await cluster.LeaderAsync() == old)
        {
            await old.KillAsync();
            await Eventually.Holds(
                () => new[] { cluster[1], cluster[2] }.Any(node => node.Runtime.Status.Log.IsLeader), "another to lead");
            await old.StartAsync();
            await cluster.WaitUntilUpAsync();
        }

        await AllKnowAllAsync(cluster);

        // It says farewell, and what is committed next reaches it while it still runs. A leader of 0.8.0 proposes this raise.
        var leave = new Command { NodeLeave = new NodeLeave { Node = 3, Incarnation = old.Runtime.Status.Incarnation.Value } };
        Task farewell = old.Runtime.SubmitAsync(leave, CancellationToken.None);
        await Eventually.Gives(
            async () => (await cluster[1].Runtime.SubmitAsync(
                new Command { FeatureRaise = new() { Level = FeatureLevels.Understood } }, default)).Accepted ? "raised" : null,
            "the raise");
        await Eventually.Ends(old.Runtime.Completion, "the old node to end by itself");

        Assert.True(await old.StopAsync(), string.Join('\n', old.Log.Lines));
        Assert.Empty(failures);
        Assert.Contains(old.Log.Lines, line => line.Contains("has left the cluster, which moves to feature level", StringComparison.Ordinal));
        await Eventually.Holds(
            () => new[] { cluster[1], cluster[2] }.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the level to be raised");
        await farewell.ContinueWith(static _ => { }, TaskScheduler.Default);
    }

    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    [InlineData(ConsensusEngine.DotNext)]
    public async Task The_last_old_node_can_leave_and_return_until_it_is_upgraded(ConsensusEngine engine)
    {
        await using var cluster = new TestCluster(engine: engine);
        TestNode old = cluster[3];
        old.Options = old.Options with { FeatureLevel = FeatureLevels.Tolerance };
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await ReachAsync(FeatureLevels.Tolerance);

        foreach (uint level in (uint[])[FeatureLevels.Tolerance, FeatureLevels.Understood])
        {
            Assert.True(await old.StopAsync(), string.Join('\n', old.Log.Lines));
            old.Options = old.Options with { FeatureLevel = level };
            await old.StartAsync();
            await ReachAsync(level);
        }

        async Task ReachAsync(uint level)
        {
            await cluster.WaitUntilUpAsync();
            await Eventually.Holds(() => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == level), $"level {level}");
        }
    }

    /// <summary>Waits until every node has applied everybody's join.</summary>
    private static async Task AllKnowAllAsync(TestCluster cluster)
    {
        foreach (TestNode node in cluster.Nodes)
        {
            await Eventually.Gives(
                async () => await node.Runtime.ReadAsync((core, _) => core.State.Nodes.All(each => each.State == NodeLifeState.Up) ? "all" : null, CancellationToken.None),
                $"{node.Name} to know all nodes");
        }
    }
}
