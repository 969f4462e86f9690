using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Clusters that bootstrap with an absent member.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class BootstrapTests
{
    [Fact]
    public void A_lease_before_the_rules_is_caught()
    {
        StoryWorld story = new(3, Mutant.Find("lease-before-rules"));

        Assert.Equal("bootstrap", Assert.Throws<ViolationException>(story.UntilReady).Rule);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_is_broken(bool waitsForAll)
    {
        SeedPlan plan = Enumerable.Range(1, 5_000)
            .Select(seed => new SeedPlan((ulong)seed))
            .First(plan => plan.Absent.Count > 0 && plan.Quorum.WaitForAll == waitsForAll);

        SeedResult result = MembershipSeedRun.Run(plan.Seed, Mutant.None);
        Assert.True(result.Rule is null, $"seed {plan.Seed} breaks {result.Rule}: {result.What}");
    }
}
