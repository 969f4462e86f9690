using Cluster.Simulation.Matrix;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Tests;

/// <summary>Worlds whose fence devices take time, refuse, and fall silent.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class SlowDeviceTests
{
    [Fact]
    public void A_failed_node_of_three_is_replaced() =>
        MatrixTests.AssertClean("--slow-devices", "--cells", "three/none,drill/hang,cut,power-loss", "--sample", "6");

    [Fact]
    public void Two_nodes_survive_slow_devices_and_the_reboot_of_a_switch() =>
        MatrixTests.AssertClean("--slow-devices", "--cells", "two/none/cut", "--seed", "2");

    [Fact]
    public void One_of_two_nodes_is_drilled() =>
        MatrixTests.AssertClean("--slow-devices", "--cells", "two/drill", "--sample", "6");

    [Theory]
    [InlineData(2)]
    [InlineData(10)]
    public void A_world_of_many_faults_recovers(ulong seed) =>
        Assert.Null(SeedRun.Run(SeedRun.WithSlowDevices(seed), Mutant.None).Rule);

    [Fact]
    public void Devices_take_time_fall_silent_and_refuse()
    {
        Cell cell = Assert.Single(Cell.Matching("three/none/hang/worked/start/passing"));
        string[] habits = [": unreachable", "accepts the order", "refuses the order"];
        HashSet<string> seen = [];
        for (ulong seed = 1; seed < 50 && seen.Count < habits.Length; seed++)
        {
            SeedResult result = CellRun.Run(cell, SeedRun.WithSlowDevices(seed), Mutant.None, lines: 1_000_000).Run;

            Assert.Null(result.Rule);
            seen.UnionWith(habits.Where(habit => result.Lines.Any(line => line.Contains(habit, StringComparison.Ordinal))));
        }

        Assert.Equal(habits, seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Other_seeds_keep_quick_devices()
    {
        Cell cell = Assert.Single(Cell.Matching("three/none/hang/worked/start/permanent"));

        Assert.DoesNotContain(CellRun.Run(cell, seed: 1, Mutant.None, lines: 1_000_000).Run.Lines, IsSlowOrder);
        Assert.Contains(CellRun.Run(cell, SeedRun.WithSlowDevices(1), Mutant.None, lines: 1_000_000).Run.Lines, IsSlowOrder);

        static bool IsSlowOrder(string line) => line.Contains("accepts the order", StringComparison.Ordinal);
    }
}
