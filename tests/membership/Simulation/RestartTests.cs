namespace Cluster.Simulation.Tests;

/// <summary>Daemons that restart and resume their incarnations.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class RestartTests
{
    [Fact]
    public void Worlds_with_restarts_keep_every_promise_and_reach_every_outcome()
    {
        List<string> missing = ["nodeResume", "calls its restart off", "could not resume its incarnation"];
        for (ulong number = 0; number < 30; number++)
        {
            ulong seed = (48 * (number / 2)) + (number % 2 == 0 ? 28UL : 40UL);
            SeedResult result = SeedRun.Run(seed, Mutant.None, missing.Count > 0 ? int.MaxValue : 0);
            Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
            missing.RemoveAll(text => result.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)));
        }

        Assert.Empty(missing);
    }

    [Fact]
    public void Cold_starts_that_lose_the_outcome_of_an_attempt_keep_every_promise()
    {
        foreach (ulong seed in Mutant.Find("switched-off-awaited")!.Seeds(1).Take(40))
        {
            SeedResult result = SeedRun.Run(seed, Mutant.None);
            Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
        }
    }
}
