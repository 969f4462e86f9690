using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Matrix;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Torture;

/// <summary><c>./cluster torture</c>: runs rounds side by side, and reports them.</summary>
internal static class TortureRun
{
    private const int MaxFalseStarts = 3;

    /// <summary>Why it can't run here; null if it can.</summary>
    private static string? Missing =>
        NamespaceNetwork.Missing ?? (Programs.Installed("python3") ? null : Programs.Missing("python3"));

    public static async Task<int> RunAsync(TortureOptions options)
    {
        IEnumerable<RoundPlan> plans = options.Plans();
        if (options.List)
        {
            Console.WriteLine(string.Join('\n', plans));
            return 0;
        }

        string present = Missing is { } missing ? throw new InvalidOperationException(missing) : ProgramFolders.Present;

        // Before the first round, because a build would starve the daemons.
        using TemporaryFolder scratch = new();
        bool upgrades = plans.Take(Cell.All.Count).Any(plan => plan.Cell.Work == Work.Upgrade);
        string former = upgrades ? await ProgramFolders.FormerAsync(scratch.Path) : present;

        // Power switches and firewalls block their threads, which must not delay another round's fault.
        _ = ThreadPool.SetMinThreads(16 * options.Jobs, 1);
        Console.WriteLine($"seed {options.Seed}, {options.Jobs} rounds at once, the programs in {present}");
        Stopwatch clock = Stopwatch.StartNew();
        ConcurrentQueue<RoundResult> results = new();
        await Parallel.ForEachAsync(
            plans.TakeWhile(_ => !IsFutile() && (options.Minutes is null || clock.Elapsed.TotalMinutes < options.Minutes)),
            new ParallelOptions { MaxDegreeOfParallelism = options.Jobs },
            async (plan, _) =>
                results.Enqueue(await PlayAsync(plan, plan.Cell.Work == Work.Upgrade ? former : present, options)));

        if (IsFutile())
        {
            Console.WriteLine($"none of {results.Count} rounds could be judged, so no more were begun; fix the cause above");
        }

        RoundResult[] passed = [.. results.Where(result => result.Passes)];
        foreach ((Excuse rule, int count) in passed.SelectMany(result => result.Excuses).CountBy(excuse => excuse))
        {
            Console.WriteLine($"excused by {Cell.Word(rule)}: {count}");
        }

        Console.WriteLine($"{results.Sum(result => result.Grants)} grants checked in {clock.Elapsed.TotalMinutes:0.0} min");
        Console.WriteLine($"{passed.Length} passed, {results.Count - passed.Length} failed");
        return passed.Length == results.Count ? 0 : 1;

        bool IsFutile() => results.Count >= MaxFalseStarts && !results.Any(result => result.IsJudged);
    }

    private static async Task<RoundResult> PlayAsync(RoundPlan plan, string programs, TortureOptions options)
    {
        Stopwatch clock = Stopwatch.StartNew();
        using TemporaryFolder folder = new();
        RoundResult result;
        try
        {
            await using Room room = await Room.StartAsync(plan, folder.Path, programs);
            result = await Round.RunAsync(room, TimeSpan.FromSeconds(options.WatchSeconds));
        }
        catch (Exception error) when (error is IOException or TimeoutException or InvalidOperationException or AggregateException)
        {
            result = new RoundResult(false, $"not judged: {error.Message}");
        }

        string line = $"{(result.Passes ? "ok  " : "FAIL")} {clock.Elapsed.TotalSeconds,4:0} s  {plan}: {result.Text}";
        Console.WriteLine(result.Passes
            ? line
            : $"{line}{StoryIn(folder.Path)}\n  logs:   {KeepLogs(plan, folder.Path, options.Logs)}"
                + $"\n  replay: ./cluster torture {plan} --watch {options.WatchSeconds}");
        return result;
    }

    private static string StoryIn(string folder) => string.Concat(
        Directory.GetFiles(folder, "story.log").SelectMany(File.ReadLines).TakeLast(40).Select(line => $"\n    {line}"));

    private static string KeepLogs(RoundPlan plan, string folder, string logs)
    {
        string name = $"{plan.Cell}/{Cell.Word(plan.Second)}/{plan.Engine}/{plan.Seed}".Replace('/', '_');
        string kept = Directory.CreateDirectory(Path.Combine(logs, name)).FullName;
        foreach (string file in Directory.GetDirectories(folder).Append(folder).SelectMany(each => Directory.GetFiles(each)))
        {
            if (Path.GetExtension(file) == ".log" || Path.GetFileName(file) == "journal")
            {
                File.Copy(file, Path.Combine(kept, Path.GetRelativePath(folder, file).Replace('/', '-')), overwrite: true);
            }
        }

        return kept;
    }
}
