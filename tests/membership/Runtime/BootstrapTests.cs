using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Whole nodes that bootstrap with an absent member.</summary>
[Tier(Tier.Default)]
public sealed class BootstrapTests
{
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    [InlineData(ConsensusEngine.DotNext)]
    public async Task Wait_for_all_holds_from_the_start_and_the_absent_member_may_be_of_the_oldest_release(ConsensusEngine engine)
    {
        await using var cluster = new TestCluster(engine: engine);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with
            {
                Timing = TestCluster.Timing with { StartupGrace = TimeSpan.FromMinutes(2) },
                Quorum = new QuorumPolicy { WaitForAll = true },
                AbsentFounders = [cluster[3].Id],
            };
        }

        TestNode[] present = [cluster[1], cluster[2]];
        await Task.WhenAll(present.Select(node => node.StartAsync()));
        foreach (TestNode node in present)
        {
            await Eventually.Holds(
                () => node.Runtime.ReadAsync(
                    (core, _) => core.State.Settings.Version == 1 && core.Incarnation != Incarnation.None,
                    CancellationToken.None),
                $"{node.Name} to be a member, and to have the settings");
        }

        Assert.All(present, node => Assert.Equal(MonotonicTime.DistantPast, node.Runtime.Status.LeaseDeadline));

        cluster[3].Options = cluster[3].Options with { FeatureLevel = FeatureLevels.Baseline };
        await cluster[3].StartAsync();

        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.LeaseDeadline != MonotonicTime.DistantPast), "leases");
        Assert.All(cluster.Nodes, node => Assert.Equal(FeatureLevels.Baseline, node.Runtime.Status.FeatureLevel));
    }
}
