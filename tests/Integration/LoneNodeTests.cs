using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>One of two nodes that has lost the other, and an operator at night.</summary>
[Tier(Tier.Full)]
public class LoneNodeTests
{
    private const string TwoNodes = "quorum: { twoNode: true, twoNodeDelay: 2s }\n";

    [Fact]
    public async Task On_an_operators_word_it_goes_on_alone_when_the_others_bmc_is_as_dead_as_its_node()
    {
        await using RunningCluster cluster = await StartAsync();
        (NodeDefinition lone, NodeDefinition dead) = (cluster.Nodes[1], cluster.Nodes[0]);
        ulong life = (await cluster.AllUpAsync()).Nodes[0].Incarnation;
        dead.Power.Kill();
        await cluster.UntilAsync("n2 has lost n1", [lone], seen => !seen.Quorum.Quorate && !seen.Quorum.Lease.Held);

        string answer = "";
        await Eventually.Holds(
            async () =>
            {
                // As long as n1's lease may last the word is not taken.
                ProcessResult result = await RunningCluster.TryCtlAsync(lone, "confirm", "n1", "--yes", "--who", "Ada", "--note", "pulled both plugs");
                answer = result.Output + result.Error;
                return result.ExitCode == 0;
            },
            "the word to be taken",
            () => answer);

        ClusterDocument alone = await cluster.UntilAsync("n2 goes on alone", [lone], seen => seen.Quorum is { Quorate: true, Lease.Held: true, Voters: ["n2"] });
        NodeDocument n1 = alone.Nodes.Single(node => node.Name == "n1");
        Assert.Equal((NodeState.Fenced, Evidence.ConfirmedByHuman, "Ada"), (n1.State, n1.Evidence, n1.ConfirmedBy));
        Assert.DoesNotContain(await cluster.EventsAsync(lone), line => line.Contains("fence-attempt-ended", StringComparison.Ordinal) && line.Contains("\"succeeded\":true", StringComparison.Ordinal));

        dead.Power.On();
        await cluster.UntilAsync(
            "n1 is back and votes again", [lone], seen => seen.Quorum.Voters.Count == 2 && seen.Nodes.Single(node => node.Name == "n1") is { State: NodeState.Up } node && node.Incarnation > life);
    }

    [Fact]
    public async Task From_boot_no_word_lets_it_go_on_because_the_other_may_know_more()
    {
        await using RunningCluster cluster = await StartAsync();
        (NodeDefinition lone, NodeDefinition dead) = (cluster.Nodes[1], cluster.Nodes[0]);
        await cluster.AllUpAsync();
        Parallel.ForEach(cluster.Nodes, node => node.Power.Kill());
        await Eventually.Holds(() => cluster.Nodes.All(node => !node.Power.IsOn), "both to be off");
        lone.Power.On();
        await cluster.UntilAsync("n2 answers", [lone], seen => seen.AnsweredBy == "n2");

        string answer = "";
        await Eventually.Holds(
            async () =>
            {
                ProcessResult result = await RunningCluster.TryCtlAsync(lone, "confirm", "n1", "--yes", "--who", "Ada");
                answer = result.Output + result.Error;
                Assert.NotEqual(0, result.ExitCode);
                return answer.Contains("may have continued alone and have newer data", StringComparison.Ordinal);
            },
            "the reason to be said",
            () => answer);
        Assert.False((await cluster.TryGetAsync(lone))!.Quorum.Quorate);

        dead.Power.On();
        await cluster.AllUpAsync();
    }

    private static async Task<RunningCluster> StartAsync()
    {
        RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { NodeCount = 2, BmcTrouble = BmcTrouble.Unreachable, AttemptDeadline = "1s", MoreConfiguration = TwoNodes });
        await cluster.UntilAsync("two-node mode is in force", cluster.Nodes, seen => seen.Quorum is { SettingsVersion: > 0, Quorate: true, Policy.TwoNode: true });
        return cluster;
    }
}
