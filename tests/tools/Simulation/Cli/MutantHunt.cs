namespace Cluster.Simulation.Cli;

/// <summary>Looks for a seed that breaks one of a mutant's rules, and is clean without the mutant.</summary>
internal static class MutantHunt
{
    /// <summary>Tries at most <paramref name="count"/> of the mutant's seeds, from <paramref name="first"/> on.</summary>
    /// <returns>The run of the first seed that catches it; null if none does.</returns>
    public static SeedResult? Run(Mutant mutant, ulong first, int count, int jobs)
    {
        // The first is usually a recorded seed, which makes all others needless.
        IEnumerable<ulong> seeds = mutant.Seeds(first).Take(count);
        return Search(mutant, seeds.Take(1), jobs: 1) ?? Search(mutant, seeds.Skip(1), jobs);
    }

    private static SeedResult? Search(Mutant mutant, IEnumerable<ulong> seeds, int jobs)
    {
        Lock gate = new();
        SeedResult? caught = null;
        SeedPool pool = new(jobs);
        pool.Run(seeds, TimeSpan.MaxValue, (seed, _) =>
        {
            SeedResult result = SeedRun.Run(seed, mutant);
            bool isCaught = mutant.ShowsIn(result) && SeedRun.RunWithout(mutant, seed).IsClean;
            lock (gate)
            {
                if (isCaught && (caught is null || seed < caught.Seed))
                {
                    caught = result;
                    pool.Stop();
                }
            }
        });
        return caught;
    }
}
