using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Worlds with a tolerance (L5).</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class ToleranceSeedTests
{
    [Fact]
    public void Every_disturbance_has_its_promised_outcome()
    {
        foreach (Disturbance disturbance in Enum.GetValues<Disturbance>())
        {
            AssertClean(Seeds(5_000).First(seed =>
                new SeedPlan(seed) is { Class: SeedClass.Disturbances, ShutsDown: false } plan
                && TolerancePlan.FirstIn(plan) == disturbance));
        }
    }

    [Theory]
    [InlineData(3)]
    public void Whole_clusters_stop_and_start_without_fencing(int seeds) =>
        Assert.All(Seeds(5_000).Where(seed => new SeedPlan(seed).ShutsDown).Take(seeds), AssertClean);

    [Tier(Tier.Full)]
    [Fact]
    public void So_do_further_clusters() => Whole_clusters_stop_and_start_without_fencing(8);

    [Fact]
    public void Ordinary_faults_and_real_locks_keep_every_promise() =>
        Assert.All([.. Seeds(4).Where(seed => seed % 2 == 0), .. Seeds(1).Select(SeedRun.WithLocks)], AssertClean);

    [Fact]
    public void One_of_two_daemons_that_restarts_at_the_last_moment_is_not_fenced_before_it_may_vote()
    {
        SeedPlan plan = Seeds(5_000).Select(seed => new SeedPlan(seed))
            .First(each => each is { Class: SeedClass.Disturbances, NodeCount: 2, Devices.IsReplicated: false });
        World world = new(plan, Mutant.None, lines: 0);
        Stage stage = new(world);
        foreach (Machine machine in world.Machines)
        {
            machine.Clock.ChangeRate(1);
            machine.PowerOn("the first time");
        }

        stage.Settle();
        foreach (Machine machine in world.Machines)
        {
            machine.CrashProcess(stage.Tolerance - SimTime.Ms(1));
            stage.Settle();
        }

        Assert.Empty(world.Power.Acted);
    }

    [Tier(Tier.Full)]
    [Fact]
    public void Further_seeds_are_clean() => Assert.All([.. Seeds(150), .. Seeds(40).Select(SeedRun.WithLocks)], AssertClean);

    [Fact]
    public void A_second_run_gives_the_same_trace_hash()
    {
        ulong seed = SeedRun.WithTolerance(3);

        Assert.Equal(SeedRun.Run(seed, Mutant.None).Hash, SeedRun.Run(seed, Mutant.None, lines: 100).Hash);
    }

    private static IEnumerable<ulong> Seeds(int count) => Enumerable.Range(1, count).Select(n => SeedRun.WithTolerance((ulong)n));

    private static void AssertClean(ulong seed)
    {
        SeedResult result = SeedRun.Run(seed, Mutant.None);
        Assert.True(result.IsClean, $"seed {seed} broke {result.Rule}: {result.What}");
    }
}
