using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>One cause is one notification, with real daemons, Prometheus and Alertmanager, and the shipped routes.</summary>
[Tier(Tier.Full)]
[RetryAfterTimeout]
public sealed class NotificationTests
{
    [Fact]
    public Task A_failover_gives_one_although_the_node_is_back_at_once() => ExpectAsync(
        async cluster =>
        {
            ulong before = (await cluster.AllUpAsync()).Nodes[2].Incarnation;
            cluster.Nodes[2].Power.Hang();
            await cluster.UntilAsync("n3 is back", [cluster.Nodes[0]], seen => seen.Nodes[2].Incarnation > before);
        },
        "ClusterNodeFenced n3");

    [Fact]
    public Task A_node_that_can_t_be_fenced_gives_one() => ExpectAsync(LoseThirdWithItsBmcAsync, "ClusterFencingFailing n3");

    [Fact]
    public Task A_lost_quorum_gives_one() =>
        ExpectAsync(cluster => PowerSwitch.AllOffAsync([cluster.Nodes[1].Power, cluster.Nodes[2].Power]), "ClusterNoQuorum");

    [Fact]
    public Task Two_unrelated_faults_give_two() => ExpectAsync(
        async cluster =>
        {
            KillBmc(cluster, 1);
            await LoseThirdWithItsBmcAsync(cluster);
            await cluster.UntilAsync(
                "a probe of n2 has failed", [cluster.Nodes[0]], seen => seen.Nodes[1].Readiness == FenceReadiness.NotReady);
        },
        "ClusterFencingFailing n3",
        "ClusterNeedsAttention n2 fence-not-ready");

    [Fact]
    public Task A_rolling_reboot_gives_none() => ExpectAsync(async cluster =>
    {
        foreach (NodeDefinition node in cluster.Nodes)
        {
            node.Power.Shutdown();
            await Eventually.Holds(() => !node.Power.IsOn, $"{node.Name} to be off");

            // One of the machines boots for longer than a warning waits.
            await Task.Delay(node.Name == "n1" ? AlertStack.Scaled(TimeSpan.FromMinutes(4)) : TimeSpan.Zero);
            node.Power.On();
            await cluster.AllUpAsync();
        }
    });

    [Fact]
    public Task A_shutdown_gives_none() =>
        ExpectAsync(cluster => RunningCluster.CtlAsync(cluster.Nodes[0], "shutdown", "--yes", "--await-scrape", "--who", "ada"));

    [Fact]
    public async Task An_upgrade_gives_none()
    {
        Assert.SkipUnless(AlertStack.Installed, AlertStack.Missing);
        ReleasedBuild release = await ReleasedBuild.GetAsync(ReleaseHistory.V080);
        static string AtBoot(string old, string next) => $"\"$([ -e upgraded ] && echo '{next}' || echo '{old}')\"";
        await ExpectWithAsync(
            options => options with
            {
                DaemonCommand = _ => AtBoot(release.Programs.Clusterd, ProgramPaths.Clusterd),
                LockdCommand = _ => AtBoot(release.Programs.Lockd, ProgramPaths.Lockd),
            },
            async cluster =>
            {
                uint former = (await cluster.AllUpAsync()).FeatureLevel;
                foreach (NodeDefinition node in cluster.Nodes)
                {
                    node.Power.Shutdown();
                    await Eventually.Holds(() => !node.Power.IsOn, $"{node.Name} to be off");
                    await File.WriteAllTextAsync(Path.Combine(node.Folder, "upgraded"), "");
                    node.Power.On();
                    await cluster.AllUpAsync();

                    // The releases run side by side for longer than a warning waits.
                    await Task.Delay(node.Name == "n1" ? AlertStack.Scaled(TimeSpan.FromMinutes(4)) : TimeSpan.Zero);
                }

                await cluster.UntilAsync("the feature level has risen", cluster.Nodes, seen => seen.FeatureLevel > former);
            },
            []);
    }

    private static Task ExpectAsync(Func<RunningCluster, Task> act, params string[] expected) =>
        ExpectWithAsync(options => options, act, expected);

    private static async Task ExpectWithAsync(
        Func<LocalClusterOptions, LocalClusterOptions> change, Func<RunningCluster, Task> act, string[] expected)
    {
        Assert.SkipUnless(AlertStack.Installed, AlertStack.Missing);
        await using RunningCluster cluster =
            await RunningCluster.StartAsync(options => change(options) with { WithLockd = true, AttemptDeadline = "8s" });
        await using AlertStack alerts = AlertStack.StartWithShippedRoutes(cluster.Nodes.Select(node => node.ApiPort));
        await Eventually.Holds(alerts.SeesAllAsync, "Prometheus to see all nodes", alerts.Log);

        await act(cluster);
        await Eventually.Holds(() => alerts.Notifications.Count >= expected.Length, "the notifications", alerts.Log);

        // Time for the slower alerts about the same fault, and for Alertmanager's next round.
        await Task.Delay(AlertStack.Scaled(TimeSpan.FromMinutes(6)));
        Assert.Equal(expected, alerts.Notifications.Order(StringComparer.Ordinal));
    }

    private static Task LoseThirdWithItsBmcAsync(RunningCluster cluster)
    {
        KillBmc(cluster, 2);
        return PowerSwitch.AllOffAsync([cluster.Nodes[2].Power]);
    }

    private static void KillBmc(RunningCluster cluster, int index)
    {
        using Process bmc = Process.GetProcessById(cluster.Cluster.BmcProcesses[index]);
        bmc.Kill();
    }
}
