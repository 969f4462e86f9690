using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>L5 with real processes and the default settings, while each node holds a lock in both managers.</summary>
public sealed class ToleranceTests
{
    private static readonly TimeSpan s_tolerance = TimeSpan.FromSeconds(6);

    /// <summary>Silence counts from the last contact, which is before the fault.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(1);

    [Fact]
    public Task A_pause_costs_nothing_a_power_off_fails_over_at_once_and_a_hang_after_the_tolerance() =>
        RunAsync(Engines.BuiltIn);

    [Tier(Tier.Full)]
    [Fact]
    public Task The_same_holds_on_DotNext() => RunAsync(Engines.DotNext);

    private static async Task RunAsync(string engine)
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with
        {
            Engine = engine,
            WithLockd = true,
            WithWorkload = true,
            WorkloadPauseMs = 50,
        });

        await PauseAsync(cluster, leader: false);
        await PauseAsync(cluster, leader: true);

        NodeDefinition leader = cluster.Leader(await WorkingAsync(cluster));
        NodeDefinition[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        Assert.InRange(await FailAsync(cluster, followers[1], power => power.Hang()), s_tolerance - s_margin, TimeSpan.MaxValue);
        await WorkingAsync(cluster);

        // Longer than any wait of this test, so only the BMC's report can end it. The disturbance benchmark judges the speed.
        await RunningCluster.CtlAsync(leader, "settings", "set", "timing.tolerance=5m", "--who", "the test");
        await cluster.UntilAsync("the new tolerance applies", [leader], seen => seen.ToleranceMs == 300_000);
        await FailAsync(cluster, followers[0], power => power.Kill());
        Assert.Equal(["on"], leader.Power.Done);
    }

    private static async Task PauseAsync(RunningCluster cluster, bool leader)
    {
        ClusterDocument before = await WorkingAsync(cluster);
        NodeDefinition paused = cluster.Nodes.First(node => (node == cluster.Leader(before)) == leader);
        WorkloadWatch workloads = new(cluster.Cluster);

        paused.Power.Hang();
        await cluster.UntilAsync(
            $"{paused.Name} is suspect",
            [.. cluster.Nodes.Where(node => node != paused)],
            seen => seen.Nodes[paused.Id - 1].Suspect is not null);
        paused.Power.Resume();

        ClusterDocument after = await WorkingAsync(cluster);
        Assert.Equal(before.Nodes.Select(node => node.Incarnation), after.Nodes.Select(node => node.Incarnation));
        Assert.Equal(before.Groups.Select(group => group.Generation), after.Groups.Select(group => group.Generation));
        Assert.All(cluster.Nodes, node => Assert.Equal(0, workloads.LostLocks(node.Name)));
        Assert.Empty(await cluster.LedgerAsync(cluster.Leader(after)));
    }

    /// <returns>The time until both managers have granted the node's locks to others.</returns>
    private static async Task<TimeSpan> FailAsync(RunningCluster cluster, NodeDefinition victim, Action<PowerSwitch> fault)
    {
        WorkloadWatch workloads = new(cluster.Cluster);
        DateTime failed = DateTime.UtcNow;
        fault(victim.Power);
        await Eventually.Holds(() => workloads.FailedOverAt(victim.Name) is not null, $"the locks of {victim.Name} to move on");
        return workloads.FailedOverAt(victim.Name)!.Value - failed;
    }

    private static Task<ClusterDocument> WorkingAsync(RunningCluster cluster)
    {
        WorkloadWatch workloads = new(cluster.Cluster);
        return cluster.UntilAsync(
            "all nodes are heard and are granted locks",
            cluster.Nodes,
            seen => seen.Quorum is { Quorate: true, Role: ConsensusRole.Leader }
                && seen.Groups.Count(group => group.State == GroupState.Ready && group.Members.Count == seen.Nodes.Count) == 2
                && seen.Nodes.All(node => node is { State: NodeState.Up, Suspect: null } && workloads.IsWorking(node.Name)));
    }
}
