using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Chaos;

/// <summary>A node hangs, and whoever has it fenced is killed meanwhile: then everything is whole again, and what it cost is compared with what is promised.</summary>
internal sealed class FenceRound(RunningCluster cluster, Random random)
{
    /// <summary>What one death may cost: a switch does once more what it had done already.</summary>
    private const int ExtraActions = 1;

    private static readonly TimeSpan s_longestOperation = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, Lost> _lost = [];
    private ulong _ledgerBefore;

    /// <summary>The lives that ended, all to be found in the ledger.</summary>
    public IReadOnlyCollection<ulong> Lives => [.. _lost.Values.Select(lost => lost.Incarnation)];

    /// <summary>The life that hung: nothing but evidence from its switch can prove that it is stopped.</summary>
    public ulong Hung { get; private set; }

    /// <summary>Whether the operation was still open when somebody was killed.</summary>
    public bool WasMidway { get; private set; }

    /// <summary>What was done to whom.</summary>
    public string Story { get; private set; } = "";

    /// <param name="atOnce">Kills as soon as an attempt is under way, not a while later: that is midway for certain.</param>
    public async Task RunAsync(bool atOnce)
    {
        ClusterDocument before = await cluster.AllUpAsync();
        _ledgerBefore = await cluster.LedgerAsync(cluster.Leader(before)) is [.., FenceOperationDocument newest] ? newest.Id : 0;
        NodeDefinition target = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        NodeDefinition[] others = [.. cluster.Nodes.Where(node => node != target)];
        (bool killsExecutor, bool losesPower) = (random.Next(2) == 0, random.Next(2) == 0);
        TimeSpan after = atOnce ? TimeSpan.Zero : random.NextDouble() * s_longestOperation;
        Hung = Lose(target, before);
        target.Power.Hang();
        ClusterDocument document = await UntilAsync("an attempt to fence it is under way", others, seen => Running(seen, target) is not null);
        await Task.Delay(after, TestContext.Current.CancellationToken);
        document = await UntilAsync("there is a leader", others, seen => seen.Nodes.Any(node => node.Leader && node.Name != target.Name));

        string leader = document.Nodes.Single(node => node.Leader).Name;
        FenceAttemptDocument? running = Running(document, target);
        NodeDefinition victim = cluster.Nodes.Single(node => node.Name == (killsExecutor ? running?.Executor ?? leader : leader));
        WasMidway = running is not null;
        Story = $"{target.Name} hangs; {after.TotalMilliseconds:F0} ms into its fencing the {(victim.Name == running?.Executor ? "executor" : "leader")} {victim.Name} {(losesPower ? "loses power" : "has its daemon killed")}";
        Lose(victim, document);
        if (losesPower)
        {
            victim.Power.Kill();
        }
        else
        {
            Assert.True(victim.Power.KillProgram("clusterd"), $"no clusterd runs on {victim.Name}");
        }

        document = await UntilAsync(
            $"all is whole again after: {Story}",
            cluster.Nodes,
            seen => seen.OpenFenceOperations.Count == 0
                && seen.Nodes.Any(node => node.Leader)
                && seen.Nodes.All(node => node.State == NodeState.Up && node.Incarnation > (_lost.GetValueOrDefault(node.Name)?.Incarnation ?? 0)));
        await RequireFewActionsAsync(cluster.Leader(document));
    }

    /// <summary>Each operation acts once, and somebody's death costs one action more. A busy machine may cost operations of its own: those are in the ledger.</summary>
    private async Task RequireFewActionsAsync(NodeDefinition leader)
    {
        IReadOnlyList<FenceOperationDocument> ledger = await cluster.LedgerAsync(leader, _ledgerBefore);
        foreach ((string name, Lost lost) in _lost)
        {
            string[] done = [.. cluster.Nodes.Single(node => node.Name == name).Power.Done.Skip(lost.DoneBefore)];
            int most = ledger.Count(operation => operation.Node == name) + ExtraActions;
            Assert.True(
                done.Count(action => action == "off") <= most && done.Count(action => action == "on") <= most,
                $"the switch of {name} did {string.Join(", ", done)} in {most - ExtraActions} operations: {Story}");
        }
    }

    private static FenceAttemptDocument? Running(ClusterDocument seen, NodeDefinition target) => seen.OpenFenceOperations
        .Where(operation => operation.Node == target.Name)
        .SelectMany(operation => operation.Attempts)
        .FirstOrDefault(attempt => attempt.State == FenceAttemptState.Running);

    private ulong Lose(NodeDefinition node, ClusterDocument document)
    {
        ulong life = document.Nodes.Single(each => each.Name == node.Name).Incarnation;
        _lost.Add(node.Name, new Lost(life, node.Power.Group, node.Power.Done.Count));
        return life;
    }

    /// <summary>Waits, and holds whatever anybody says meanwhile against what is true of the processes.</summary>
    private Task<ClusterDocument> UntilAsync(string what, IReadOnlyList<NodeDefinition> askable, Func<ClusterDocument, bool> fits) =>
        cluster.UntilAsync(what, askable, seen =>
        {
            foreach (NodeDocument node in seen.Nodes)
            {
                if (_lost.TryGetValue(node.Name, out Lost? lost) && node.Incarnation == lost.Incarnation && node.Evidence == Evidence.ObservedOff)
                {
                    Promise.Kept(!NodeProcesses.IsAlive(lost.Group), $"life {lost.Incarnation} of {node.Name} counts as observed off, and its processes live: {Story}");
                }
            }

            return fits(seen);
        });

    private sealed record Lost(ulong Incarnation, int Group, int DoneBefore);
}
