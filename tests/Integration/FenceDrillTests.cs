using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>Fencing drills with real daemons behind simulated BMCs.</summary>
[Tier(Tier.Full)]
public class FenceDrillTests
{
    [Sample]
    [Fact]
    public async Task The_leader_is_asked_to_drill_itself_and_its_second_level_is_proven()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(
            options => options with { WithLockd = true, WithSecondLevel = true });
        NodeDefinition target = cluster.Leader(await ReadyAsync(cluster, members: 3));

        string verdict = await RunningCluster.CtlAsync(target, "fence", target.Name, "--drill", "--level", "2", "--yes");

        Assert.Contains("level 2 is proven (evidence: observed-off)", verdict, StringComparison.Ordinal);
        Assert.All(cluster.Nodes, node => Assert.Equal(node == target ? ["on", "off", "on"] : ["on"], node.Power.Done));
        Assert.All(Assert.Single(await cluster.LedgerAsync(target)).Attempts, attempt => Assert.Equal(2, attempt.Level));
        FenceReadinessDocument readiness = await ReadinessAsync(cluster, target, target);
        Assert.Equal([false, true], readiness.Levels!.Select(level => level.ProvenAt is not null));
        Assert.DoesNotContain((await ReadyAsync(cluster, members: 3)).Nodes, node => node.Draining);
    }

    [Fact]
    public async Task Exchanged_BMCs_without_identities_fail_the_drill_and_the_cluster_keeps_its_quorum()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { BmcTrouble = BmcTrouble.Swapped });
        await ReadyAsync(cluster, members: 0);
        (NodeDefinition asked, NodeDefinition other, NodeDefinition target) =
            (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);

        ProcessResult drill = await RunningCluster.TryCtlAsync(asked, "fence", "n3", "--drill", "--yes");

        Assert.True(
            drill.ExitCode == 1 && drill.Output.Contains("n2 fell silent", StringComparison.Ordinal), drill.Output + drill.Error);
        await cluster.UntilAsync("n3 is back", [asked], seen => seen.Nodes[2] is { State: NodeState.Up, Draining: false });
        await Eventually.Holds(
            async () => (await cluster.LedgerAsync(asked)).Any(operation =>
                operation.Node == "n2" && operation.Attempts.Any(attempt => attempt.State == FenceAttemptState.Failed)),
            "the device of n2 to be refused");
        Assert.Equal(["on"], target.Power.Done);
        Assert.Equal(["on", "off"], other.Power.Done);
        Assert.Null(Assert.Single((await ReadinessAsync(cluster, asked, target)).Levels!).ProvenAt);

        other.Power.On();
        await cluster.AllUpAsync();
        ProcessResult again = await RunningCluster.TryCtlAsync(asked, "fence", "n3", "--drill", "--yes");
        Assert.Contains("bmc-n3 is not trusted for n3", again.Error, StringComparison.Ordinal);
    }

    private static Task<ClusterDocument> ReadyAsync(RunningCluster cluster, int members) => cluster.UntilAsync(
        "the cluster is at its newest feature level, with all lock servers",
        cluster.Nodes,
        seen => seen is { Quorum.SettingsVersion: > 0, FeatureLevel: Membership.FeatureLevels.Understood }
            && seen.Nodes.Any(node => node.Leader)
            && seen.Groups.Where(group => group.State == GroupState.Ready).Sum(group => group.Members.Count) == members);

    private static async Task<FenceReadinessDocument> ReadinessAsync(
        RunningCluster cluster, NodeDefinition asked, NodeDefinition node) =>
        JsonSerializer.Deserialize(
            await cluster.GetTextAsync(asked, "/v1/fencing/readiness"), ApiJson.Default.FenceReadinessList)!
            .Nodes.Single(each => each.Node == node.Name);
}
