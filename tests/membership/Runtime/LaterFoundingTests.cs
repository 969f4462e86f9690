using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Recovery;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>A healthy cluster meets one that was founded anew from the data of a node that was only cut off (decision 10).</summary>
[Tier(Tier.Default)]
public sealed class LaterFoundingTests
{
    private const string Refusal = "refuses it permanently";
    private static readonly TimeSpan s_settledAfter = TimeSpan.FromSeconds(1);

    // A node whose lease lapses, even for a moment, is no longer settled and gives way to the other cluster.
    private static readonly MembershipTiming s_timing = TestCluster.Timing with { Lease = TimeSpan.FromSeconds(5) };

    [Fact]
    public async Task What_a_healthy_cluster_has_refused_does_not_end_it_in_a_weak_moment_and_a_later_founding_does()
    {
        await using TestCluster cluster = new();
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { SettledAfter = s_settledAfter, Timing = s_timing };
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the level to be raised");
        TestNode[] healthy = [cluster[2], cluster[3]];
        await RecoverAsync(cluster[1]);
        MonotonicTime oldLeasesEnd = BootTime.Now + s_timing.Lease;
        await Eventually.Holds(() => healthy.All(node => node.Runtime.LeaseDeadline > oldLeasesEnd), "leases without n1");
        await Eventually.Holds(() => healthy.All(node => BootTime.Now > node.Runtime.Status.QuorateSince + s_settledAfter), "the others to have had a quorum for long");
        await cluster[1].StartAsync();
        foreach (TestNode node in healthy)
        {
            await Eventually.Holds(() => node.Log.Lines.Any(line => line.Contains(Refusal, StringComparison.Ordinal)), $"{node.Name} to refuse the other cluster");
            await Eventually.Holds(() => File.Exists(Path.Combine(node.Options.DataDirectory, "refused-foundings")), $"{node.Name} to keep that");
        }

        // Started anew, it has had no quorum for long, and the other one has none without it.
        int refusals = Refusals(cluster[2]);
        await cluster[2].KillAsync();
        await cluster[2].StartAsync();
        await Eventually.Holds(() => Refusals(cluster[2]) > refusals, "the restarted node to meet the other cluster again");
        await cluster[2].WaitUntilUpAsync();
        Assert.All(healthy, node => Assert.False(node.Runtime.Completion.IsCompleted || HasEnded(node)));

        // Now the majority is lost, and the cluster does go on from the other one: what comes back of before must not stand in its way.
        await Task.WhenAll(healthy.Select(node => node.KillAsync()));
        await RecoverAsync(cluster[1]);
        await cluster[1].StartAsync();
        await cluster[1].WaitUntilUpAsync();
        await cluster[3].StartAsync();
        await Assert.ThrowsAsync<OvertakenException>(() => Eventually.Ends(cluster[3].Runtime.Completion, "the former voter to end"));
        Assert.True(HasEnded(cluster[3]));
    }

    [Fact]
    public async Task After_all_have_stopped_one_command_lets_two_of_three_continue()
    {
        await using TestCluster cluster = new();
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the newest level");
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));

        SurvivorFolder.Recover(cluster[1].Options.DataDirectory, "ann", mark: 5, DateTimeOffset.UtcNow, allStopped: true);
        await cluster[1].StartAsync();
        await cluster[1].WaitUntilUpAsync();
        await cluster[2].StartAsync();
        await Assert.ThrowsAsync<OvertakenException>(() => Eventually.Ends(cluster[2].Runtime.Completion, "n2 to exit"));
        await cluster[2].KillAsync();
        await cluster[2].StartDaemonAsync();

        await cluster[2].WaitUntilUpAsync();
        Assert.False(HasEnded(cluster[2]));
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(cluster[2].Options.DataDirectory, "log-before-rejoin-1")));
    }

    private static async Task RecoverAsync(TestNode node)
    {
        await node.KillAsync();
        SurvivorFolder.Recover(node.Options.DataDirectory, "ann", mark: 5, DateTimeOffset.UtcNow);
    }

    private static int Refusals(TestNode node) => node.Log.Lines.Count(line => line.Contains(Refusal, StringComparison.Ordinal));

    private static bool HasEnded(TestNode node) => File.Exists(Path.Combine(node.Options.DataDirectory, "overtaken"));
}
