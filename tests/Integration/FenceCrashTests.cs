using System.Globalization;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Chaos;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>
/// The leader or the executor killed at random while real daemons have a node fenced: no fence is lost, none succeeds without evidence, no switch is ordered more often than is
/// promised, and the ledger outlives the whole cluster. CLUSTER_FENCE_SECONDS makes it last longer than the 20 seconds of rounds of an ordinary run; CLUSTER_FENCE_SEED repeats a run's
/// choices, though not its timing.
/// </summary>
[Tier(Tier.Full)]
public class FenceCrashTests(ITestOutputHelper output)
{
    private const int FewestRounds = 2;

    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public async Task Whoever_is_killed_while_a_node_is_fenced_no_fence_is_lost_and_the_ledger_outlives_the_cluster(string engine)
    {
        TimeSpan duration = TimeSpan.FromSeconds(Setting("CLUSTER_FENCE_SECONDS", 20));
        int seed = Setting("CLUSTER_FENCE_SEED", Environment.TickCount);
        output.WriteLine($"seed {seed}");
        Random random = new(seed);

        // More nodes are fenced here in a short time than the governor lets pass by itself.
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(options => options with
        {
            Engine = engine,
            NodeCount = 5,
            BmcTrouble = BmcTrouble.Slow,
            WithFenceLimits = false,
        });
        List<FenceRound> rounds = [];
        long end = Environment.TickCount64 + (long)duration.TotalMilliseconds;
        while (rounds.Count < FewestRounds || Environment.TickCount64 < end)
        {
            FenceRound round = new(cluster, random);
            await round.RunAsync(atOnce: rounds.Count == 0);
            output.WriteLine(round.Story);
            rounds.Add(round);
        }

        Assert.Contains(rounds, round => round.WasMidway);
        ClusterDocument before = await cluster.AllUpAsync();
        IReadOnlyList<FenceOperationDocument> ledger = await cluster.LedgerAsync(cluster.Leader(before));
        foreach (FenceRound round in rounds)
        {
            RequireEvidence(ledger, round);
        }

        Parallel.ForEach(cluster.Nodes, node => node.Power.Kill());
        foreach (NodeDefinition node in cluster.Nodes)
        {
            node.Power.On();
        }

        // The former lives are up in the log too, and a majority shows them so before the last daemon listens.
        ulong newest = before.Nodes.Max(node => node.Incarnation);
        await cluster.UntilAsync("all nodes have joined anew", cluster.Nodes, seen => seen.Nodes.All(node => node.State == NodeState.Up && node.Incarnation > newest));
        string told = Text(ledger);
        foreach (NodeDefinition node in cluster.Nodes)
        {
            // A node that has just started may still be reading the log.
            await Eventually.Holds(
                async () => Text([.. (await cluster.LedgerAsync(node)).Take(ledger.Count)]) == told, $"{node.Name} to tell the same history as before the restart");
        }
    }

    private static void RequireEvidence(IReadOnlyList<FenceOperationDocument> ledger, FenceRound round)
    {
        FenceOperationDocument[] operations = [.. ledger.Where(operation => round.Lives.Contains(operation.Incarnation))];
        string said = $"{round.Story}; the ledger: {Text(operations)}";
        Assert.True(
            operations.Any(operation => operation.Incarnation == round.Hung && operation is { Phase: FenceOperationPhase.Closed, Evidence: Evidence.ObservedOff }), said);
        foreach (FenceAttemptDocument attempt in operations.SelectMany(operation => operation.Attempts))
        {
            Promise.Kept(attempt is not { Action: FenceAttemptAction.Off, State: FenceAttemptState.Succeeded } || attempt.Evidence == Evidence.ObservedOff, said);
            Assert.True(attempt.State != FenceAttemptState.Running, said);
        }
    }

    private static string Text(IReadOnlyList<FenceOperationDocument> operations) =>
        JsonSerializer.Serialize(new FenceOperationPage(operations, Next: null), ApiJson.Default.FenceOperationPage);

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
