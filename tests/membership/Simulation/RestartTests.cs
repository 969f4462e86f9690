namespace Cluster.Simulation.Tests;

/// <summary>Daemons that restart and resume their incarnations.</summary>
[Tier(Tier.Full)]
public sealed class RestartTests
{
    [Theory]
    [InlineData("grace-ignored")]
    [InlineData("grace-ignored-by-peer")]
    [InlineData("grace-without-end")]
    [InlineData("late-while-restarting")]
    [InlineData("grace-taken-for-lease")]
    [InlineData("grace-taken-for-evidence")]
    [InlineData("resumed-after-down")]
    public void A_mutant_is_caught_by_the_checker_of_its_promise(string name)
    {
        Mutant mutant = Mutant.Find(name)!;

        SeedResult caught = Enumerable.Range(0, 20)
            .Select(number => SeedRun.Run(mutant.Seed(1, number), mutant))
            .First(result => !result.IsClean);

        Assert.Equal(mutant.Promise, caught.Rule);
        Assert.True(SeedRun.RunWithout(mutant, caught.Seed).IsClean, $"seed {caught.Seed} is not clean without the mistake");
    }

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
}
