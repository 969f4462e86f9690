using Cluster.Simulation.Cli;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>The seeds whose locks are held by client processes that outlive their lock servers.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class SessionSeedTests
{
    [Fact]
    public void The_first_seeds_are_clean_and_restart_servers_beside_paused_holders_and_unfenced_nodes()
    {
        ContainmentChecker[] worlds = [.. Enumerable.Range(1, 10).Select(RunClean)];

        Assert.InRange(worlds.Sum(world => world.Space.Grants), 5_000, int.MaxValue);
        Assert.InRange(worlds.Sum(world => world.Space.Members.Sum(member => member.Server!.LocksInDoubt)), 20, int.MaxValue);
        Assert.InRange(worlds.Sum(world => world.InterimStarts), 5, int.MaxValue);
        Assert.InRange(worlds.Sum(world => world.GrantsBesideUnfenced), 100, int.MaxValue);
    }

    [Tier(Tier.Full)]
    [Fact]
    public void Further_seeds_are_clean() => Assert.All(Enumerable.Range(11, 190), number => RunClean(number));

    [Fact]
    public void The_option_selects_them_and_a_second_run_gives_the_same_trace_hash()
    {
        using StringWriter output = new();
        Arguments arguments = Arguments.Parse(["--sessions", "--seed", "1", "--trace", "--check-determinism", "all"]);

        Assert.Equal(0, new Cli.Runner(arguments, output).Run());
        Assert.Contains($"seed {SeedRun.FirstWithSessions + 1}: hash", output.ToString(), StringComparison.Ordinal);
    }

    private static ContainmentChecker RunClean(int number)
    {
        World world = new(new SeedPlan(SeedRun.WithSessions((ulong)number)), Mutant.None, lines: 0);
        SeedResult result = MembershipSeedRun.Run(world);
        Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
        return world.Checks.Containment;
    }
}
