using System.Globalization;
using System.Runtime.CompilerServices;
using Cluster.Tests.DevCluster;

namespace Cluster.Locks;

/// <summary>Searches for a seed that catches a mutant, and tries first the one in <c>mutant-seeds.txt</c>.</summary>
internal static class SeedHunt
{
    private const string RecordCommand = "CLUSTER_GOLDEN=write ./cluster test shipped Cluster.Locks";

    private static readonly string s_path = Path.Combine(RepositoryLayout.Root, "tests/dlm-adapter/mutant-seeds.txt");

    /// <summary>Tries the seeds from 1 to <paramref name="seeds"/> in a circle, so a stale record costs only time.</summary>
    public static void AssertCaught(Enum mutant, int seeds, Func<int, bool> catches, [CallerFilePath] string test = "")
    {
        string key = $"{Path.GetFileNameWithoutExtension(test)}.{mutant} ";
        string? line = File.ReadLines(s_path).FirstOrDefault(each => each.StartsWith(key, StringComparison.Ordinal));
        int first = line is null ? 1 : int.Parse(line.AsSpan(key.Length), CultureInfo.InvariantCulture);

        int found = Enumerable.Range(first - 1, seeds).Select(index => (index % seeds) + 1).FirstOrDefault(catches);

        Assert.True(found > 0, $"{mutant} was not caught within {seeds} seeds");
        if (found != first && Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            Write(key, found);
        }
        else if (found != first)
        {
            TestContext.Current.AddWarning($"seed {first} does not catch {mutant}, but {found} does; run {RecordCommand}");
        }
    }

    private static void Write(string key, int seed)
    {
        // Suites run side by side, each in a process of its own.
        using var turn = new Mutex(initiallyOwned: false, @"Global\cluster-mutant-seeds");
        Assert.True(turn.WaitOne(TimeSpan.FromMinutes(1)), $"another test does not finish writing {s_path}");
        try
        {
            IEnumerable<string> others = File.ReadLines(s_path).Where(line => !line.StartsWith(key, StringComparison.Ordinal));
            File.WriteAllLines($"{s_path}.new", others.Append($"{key}{seed}").Order(StringComparer.Ordinal));
            File.Move($"{s_path}.new", s_path, overwrite: true);
        }
        finally
        {
            turn.ReleaseMutex();
        }
    }
}
