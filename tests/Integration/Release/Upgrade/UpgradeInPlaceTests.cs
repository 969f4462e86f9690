using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>What the package does on each node of a cluster of a release, while both lock managers are in use.</summary>
/// <remarks>Each new lockd must start within the time that a released client waits for it.</remarks>
[Tier(Tier.Default)]
[Exclusive]
public sealed class UpgradeInPlaceTests
{
    [Fact]
    public Task The_latest_release_is_upgraded_taken_back_and_finalized_and_keeps_its_incarnations_and_locks() =>
        UpgradeAsync(ReleaseHistory.Latest);

    /// <summary>The oldest release that can be taken back. Unlike the latest, it is always of a lower feature level.</summary>
    [Fact]
    [Tier(Tier.Full)]
    public Task Release_0_8_0_is_upgraded_in_the_same_way_and_is_shut_out_afterwards() => UpgradeAsync(ReleaseHistory.V080);

    private static async Task UpgradeAsync(string release)
    {
        ProgramSet released = (await ReleasedBuild.GetAsync(release)).Programs;
        bool raisesLevel = ReleasedBuild.IsOfLowerLevel(release);
        await using WorkingCluster cluster = new(3, released);
        foreach (Node node in cluster.Nodes)
        {
            // On a busy machine, a development build can take longer to start than the default allows.
            node.LockdOptions = ["--replay-window", "60"];
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.InstallDaemonAsync()));
        await cluster.StartAsync();
        string[] incarnations = await IncarnationsAsync(cluster);
        Node first = cluster.Nodes[0];

        await first.CtlAsync("nodes", "set", first.Name, "--label", "upgrade-hold=ann", "--who", "ann");
        foreach (Node node in cluster.Nodes)
        {
            await ChangeAsync(cluster, node, ProgramSet.Current);
        }

        Assert.Matches(
            raisesLevel ? "held by ann.*all nodes support" : "held by ann.*no node supports a higher one",
            await first.CtlAsync("upgrade", "status"));
        if (release == ReleaseHistory.Latest)
        {
            await KillLockdAsync(cluster, first, released);
            await KillLockdAsync(cluster, first, ProgramSet.Current);
        }

        await ChangeAsync(cluster, first, released);
        await ChangeAsync(cluster, first, ProgramSet.Current);
        Assert.Matches(
            $"^feature level {FeatureLevels.Understood};", await first.CtlAsync("upgrade", "finalize", "--who", "ann"));

        if (raisesLevel)
        {
            await cluster.KeepLocksAsync(first, async () =>
            {
                Exception refused = await Assert.ThrowsAnyAsync<Exception>(() => first.UpgradeInPlaceAsync(released));
                Assert.Contains("put the newer release back", refused.Message, StringComparison.Ordinal);
            });
            await ReleasedBackup.AssertWorksAsync(first, release);
        }
        else
        {
            await ReleasedBackup.AssertWorksAsync(first, release);
            await ChangeAsync(cluster, first, released);
        }

        Assert.Equal(incarnations, await IncarnationsAsync(cluster));
        await cluster.StopAndAuditAsync();
    }

    private static async Task ChangeAsync(WorkingCluster cluster, Node node, ProgramSet next)
    {
        string before = await BuildOfAsync(node);
        await cluster.KeepLocksAsync(node, () => node.UpgradeInPlaceAsync(next));
        Assert.NotEqual(before, await BuildOfAsync(node));
    }

    /// <summary>The other release's lockd must restore the locks from the files, before their holder has replayed them.</summary>
    private static Task KillLockdAsync(WorkingCluster cluster, Node node, ProgramSet next) =>
        cluster.KeepLocksAsync(node, async () =>
        {
            await node.Lockd!.KillAsync();
            node.Programs = node.Programs with { Lockd = next.Lockd };
            await node.StartLockdAsync();
            string restored = $"locks of process {node.Workload!.ProcessId} in {LocalCluster.UserSpaceSpace} as session";
            await Eventually.Holds(
                () => node.Lockd.Tail.Contains(restored, StringComparison.Ordinal), "the recorded locks", () => node.Tails);
        });

    private static async Task<string> BuildOfAsync(Node node) => (await node.GetTextAsync("/metrics")).Split('\n')
        .Single(line => line.StartsWith("cluster_build_info{", StringComparison.Ordinal));

    private static async Task<string[]> IncarnationsAsync(WorkingCluster cluster) =>
        [.. (await cluster.Nodes[0].GetAsync("/v1/nodes")).Items("nodes").Select(node => node.Row("name", "incarnation"))];
}
