using System.Diagnostics;
using System.Globalization;

namespace Cluster.Simulation.Cli;

/// <summary>Makes each mistake until it is caught, and tells where and by what. A mistake that survives is a hole in the checkers.</summary>
internal sealed class MutantTable(Arguments arguments, MutantSeeds records, TextWriter output)
{
    public int Run(IReadOnlyList<Mutant> mutants)
    {
        Row("mutant", "promise", "seed", "tries", "caught by", "after");
        int survivors = 0;
        foreach (Mutant mutant in mutants)
        {
            long began = Stopwatch.GetTimestamp();
            ulong first = arguments.First ?? records.Seeds.GetValueOrDefault(mutant.Name, arguments.From);
            SeedResult? caught = MutantHunt.Run(mutant, first, arguments.SeedCount, arguments.Jobs);
            survivors += caught is null ? 1 : 0;
            if (arguments.Record && caught is not null)
            {
                records.Record(mutant, caught.Seed);
            }

            int tries = caught is null ? arguments.SeedCount : mutant.Seeds(first).TakeWhile(seed => seed <= caught.Seed).Count();
            string after = string.Create(CultureInfo.InvariantCulture, $"{Stopwatch.GetElapsedTime(began).TotalSeconds:F1} s");
            string found = caught?.Seed.ToString(CultureInfo.InvariantCulture) ?? "-";
            Row(mutant.Name, mutant.Promise, found, $"{tries}", caught?.Rule ?? "SURVIVED", after);
            output.Flush();
        }

        output.WriteLine($"{mutants.Count} mutants, {mutants.Count - survivors} caught, {survivors} survived");
        return survivors == 0 ? 0 : 1;
    }

    private void Row(string mutant, string promise, string seed, string tries, string rule, string after) =>
        output.WriteLine($"{mutant,-34} {promise,-24} {seed,14} {tries,8} {rule,-18} {after,8}");
}
