using Cluster.Simulation.Cli;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>The seeds that run the real lock core on the real groups.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class LockSeedTests
{
    [Fact]
    public void The_first_seeds_are_clean_and_their_users_contend_through_changes_of_master()
    {
        World[] worlds = [.. Enumerable.Range(1, 18).Select(RunClean)];
        LockSpaceChecker[] spaces = [.. worlds.SelectMany(world => world.Checks.LockSpaces)];
        LockMember[] members = [.. spaces.SelectMany(space => space.Members)];

        Assert.All(spaces, space => Assert.True(space.IsFinishing && space.Grants >= LockWorkload.Resources.Length));
        Assert.InRange(spaces.Sum(space => space.Grants), 2_000, int.MaxValue);
        Assert.InRange(spaces.Sum(space => space.BlockingNotices), 500, int.MaxValue);
        Assert.InRange(spaces.Sum(space => space.RemasteredLocks), 20, int.MaxValue);
        Assert.InRange(members.Sum(member => member.Core.Counters.TreesTaken), 5, int.MaxValue);
        Assert.InRange(members.Sum(member => member.Workload.UnrecordedGrants), 20, int.MaxValue);
        Assert.InRange(members.Sum(member => member.Workload.Adoptions), 20, int.MaxValue);
        Assert.InRange(worlds.Sum(world => world.Network.Slow.LateMessages), 100, int.MaxValue);
    }

    [Tier(Tier.Full)]
    [Fact]
    public void Further_seeds_are_clean() => Assert.All(Enumerable.Range(19, 182), number => RunClean(number));

    [Fact]
    public void A_lock_manager_that_recovers_before_its_group_has_started_is_caught() =>
        Assert.Equal("S8", MutantTests.Catch("locks-recovered-before-start").Rule);

    [Fact]
    public void The_option_selects_them_and_a_second_run_gives_the_same_trace_hash()
    {
        using StringWriter output = new();
        Arguments arguments = Arguments.Parse(["--locks", "--seed", "1", "--trace", "--check-determinism", "all"]);

        Assert.Equal(0, new Cli.Runner(arguments, output).Run());
        Assert.Contains($"seed {SeedRun.FirstWithLocks + 1}: hash", output.ToString(), StringComparison.Ordinal);
    }

    private static World RunClean(int number)
    {
        SeedPlan plan = new(SeedRun.WithLocks((ulong)number));
        World world = new(plan, Mutant.None, lines: 0) { Absent = plan.Absent };
        SeedResult result = MembershipSeedRun.Run(world);
        Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
        return world;
    }
}
