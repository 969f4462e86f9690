using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>An operator types the command that the status prints, wherever the cluster waits for one.</summary>
public sealed class WayOutTests
{
    private const string TwoNode = "quorum: { twoNode: true }\n";

    [Fact]
    public Task One_of_two_nodes_returns_and_recovers_and_the_other_stays_off() => RecoverAsync(2, TwoNode);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(2, "")]
    [InlineData(3, "")]
    [InlineData(3, "quorum: { waitForAll: true }\n")]
    public Task One_voter_returns_and_recovers_and_the_others_stay_off(int nodes, string quorum) => RecoverAsync(nodes, quorum);

    [Tier(Tier.Full)]
    [Fact]
    public async Task One_of_two_running_nodes_that_can_t_fence_the_other_continues_after_a_confirmation()
    {
        await using RunningCluster cluster = await StartAsync(2, TwoNode, BmcTrouble.WrongPassword);
        NodeDefinition n1 = cluster.Nodes[0];
        cluster.Nodes[1].Power.Off();

        // A leader that has stepped down counts as quorate for the rest of its lease.
        await cluster.UntilAsync("the lease of n1 has expired", [n1], seen => !seen.Quorum.Lease.Held);
        await AdvisedAsync(cluster, n1, "confirm");
        await RefusedAsync(n1, "clusterctl confirm n2", "quorum", "assemble", "--force", "--yes");
        await RunningCluster.CtlAsync(n1, [.. await AdvisedAsync(cluster, n1, "confirm"), "--yes"]);

        await ContinuesAsync(cluster, n1, fenced: 1);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_majority_that_waits_for_all_assembles_and_then_gets_past_a_blocked_fence()
    {
        await using RunningCluster cluster = await StartAsync(3, "quorum: { waitForAll: true }\n", BmcTrouble.WrongPassword);
        await PowerCutAsync(cluster, returning: 2);
        ClusterDocument waiting = await Eventually.Gives(
            async () => (await Task.WhenAll(cluster.Nodes.Take(2).Select(cluster.TryGetAsync)))
                .FirstOrDefault(seen => seen?.Quorum.Missing is ["n3"]),
            "a leader that waits for n3");
        NodeDefinition leader = cluster.Leader(waiting);

        await RefusedAsync(leader, "clusterctl quorum assemble --force", "confirm", "n3", "--who", "ann", "--yes");
        await RunningCluster.CtlAsync(leader, [.. await AdvisedAsync(cluster, leader, "quorum assemble"), "--yes"]);
        await RunningCluster.CtlAsync(leader, [.. await AdvisedAsync(cluster, leader, "confirm n3"), "--yes"]);

        await ContinuesAsync(cluster, leader, fenced: 1);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_node_that_has_left_and_given_up_its_vote_recovers_without_the_last_voter()
    {
        await using RunningCluster cluster = await StartAsync(2, TwoNode);
        cluster.Nodes[0].Power.Shutdown();
        await cluster.UntilAsync("n2 votes alone", [cluster.Nodes[1]], seen => seen.Quorum is { Voters: ["n2"], Outgoing: [] });

        await RecoverAsync(cluster);
    }

    private static async Task RecoverAsync(int nodes, string quorum)
    {
        await using RunningCluster cluster = await StartAsync(nodes, quorum);
        await RecoverAsync(cluster);
    }

    private static async Task RecoverAsync(RunningCluster cluster)
    {
        NodeDefinition n1 = cluster.Nodes[0];
        await PowerCutAsync(cluster, returning: 1);

        string[] recover = await AdvisedAsync(cluster, n1, "recover");
        await Task.WhenAll(
            RefusedAsync(n1, string.Join(' ', recover), "confirm", "n2", "--who", "ann", "--yes"),
            RefusedAsync(n1, string.Join(' ', recover), "quorum", "assemble", "--force", "--yes"));
        n1.Power.Off();
        await Eventually.Holds(() => !n1.Power.IsOn, "n1 to stop");

        // Nothing names the operator, so the account's name is recorded.
        string clusterctl = RepositoryLayout.Program("api/Cli", "clusterctl");
        var done = await ProcessRunner.RunAsync(
            "env", ["-u", "USER", "-u", "CLUSTER_WHO", clusterctl, .. recover, "--yes", "dev"], Eventually.Deadline);
        Assert.True(done.ExitCode == 0, done.Error);
        n1.Power.On();

        await ContinuesAsync(cluster, n1, fenced: cluster.Nodes.Count - 1);
        Assert.All(cluster.Nodes.Skip(1), lost => Assert.False(lost.Power.IsOn));

        // The released manuals have this step.
        await RunningCluster.CtlAsync(n1, "quorum", "assemble", "--force", "--yes");
    }

    private static async Task<RunningCluster> StartAsync(int nodes, string quorum, BmcTrouble trouble = default)
    {
        RunningCluster cluster = await RunningCluster.StartAsync(options => options with
        {
            NodeCount = nodes,
            MoreConfiguration = quorum,
            BmcTrouble = trouble,
        });
        try
        {
            await cluster.UntilAsync(
                "n1 has the settings", [cluster.Nodes[0]], seen => seen is { FeatureLevel: >= 12, Quorum.SettingsVersion: > 0 });
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task PowerCutAsync(RunningCluster cluster, int returning)
    {
        await PowerSwitch.AllOffAsync([.. cluster.Nodes.Select(node => node.Power)]);
        foreach (NodeDefinition node in cluster.Nodes.Take(returning))
        {
            node.Power.On();
        }
    }

    private static async Task<string[]> AdvisedAsync(RunningCluster cluster, NodeDefinition node, string command)
    {
        return Find(await cluster.UntilAsync($"the status advises {command}", [node], seen => Find(seen).Length > 0)).Split(' ');

        string Find(ClusterDocument seen) => Regex.Match(
            string.Join(';', seen.Attention.Where(item => !item.Stale).Select(item => item.Remedy)),
            $@"(?<=clusterctl ){command}.*?(?=;|\. |$)").Value;
    }

    private static async Task RefusedAsync(NodeDefinition node, string advice, params string[] arguments)
    {
        var refusal = await RunningCluster.TryCtlAsync(node, arguments);
        Assert.NotEqual(0, refusal.ExitCode);
        Assert.Contains(advice, refusal.Error, StringComparison.Ordinal);
    }

    private static Task<ClusterDocument> ContinuesAsync(RunningCluster cluster, NodeDefinition node, int fenced) =>
        cluster.UntilAsync(
            $"{node.Name} continues",
            [node],
            seen => seen is { Quorum.Lease.Held: true, OpenFenceOperations.Count: 0 }
                && seen.Nodes.Count(each => each.State == NodeState.Fenced) == fenced);
}
