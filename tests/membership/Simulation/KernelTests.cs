using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Whole clusters whose kernels hold a lock space.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class KernelTests
{
    [Fact]
    public void Worlds_with_kernels_keep_every_promise_and_reach_every_outcome()
    {
        List<string> missing = ["controller adopts", "CAUSE_LEFT", "CAUSE_FENCED", "CAUSE_REBOOTED"];
        foreach (ulong seed in Enumerable.Range(1, 10_000).Select(n => (ulong)n).Where(n => new SeedPlan(n).HasKernels).Take(30))
        {
            SeedResult result = SeedRun.Run(seed, Mutant.None, missing.Count > 0 ? int.MaxValue : 0);
            Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
            missing.RemoveAll(text => result.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)));
        }

        Assert.Empty(missing);
    }
}
