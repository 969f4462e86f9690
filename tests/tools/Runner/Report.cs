namespace Cluster.Tests.Runner;

/// <summary>Prints failures as soon as their job ends, and a summary whose last line is "N passed, N failed".</summary>
/// <param name="output">Where to print.</param>
/// <param name="failsSkips">Whether a skip that could be avoided is a failure.</param>
internal sealed class Report(TextWriter output, bool failsSkips)
{
    private const int SlowestShown = 10;

    private readonly Lock _gate = new();
    private readonly List<TestResult> _results = [];
    private readonly List<(string Name, string Reason)> _leftOut = [];

    /// <summary>How many tests have failed so far, or were skipped for lack of something that can be installed.</summary>
    public int Unproven => _results.Count(result => result.Outcome == Outcome.Failed || IsAvoidableSkip(result));

    /// <summary>Notes for the summary that something does not run.</summary>
    public void LeaveOut(string name, string reason)
    {
        lock (_gate)
        {
            _leftOut.Add((name, reason));
        }
    }

    public void Add(Job job, IEnumerable<TestResult> reported, TimeSpan took, TimeSpan cpu)
    {
        List<TestResult> results = [.. reported.Select(FailUnexpectedSkip)];
        lock (_gate)
        {
            _results.AddRange(results);
            foreach (TestResult result in results.Where(result => result.Outcome == Outcome.Failed || result.IsRetry))
            {
                output.WriteLine($"{(result.IsRetry ? "TIMED OUT ONCE" : "FAILED")} {result.Name}");
                output.WriteLine("    " + result.Detail.TrimEnd().ReplaceLineEndings("\n    "));
            }

            output.WriteLine($"{job.Name,-62}{took.TotalSeconds,5:0} s{cpu.TotalSeconds,5:0} s CPU  ({Counts(results)})");
        }
    }

    /// <summary>Writes a line for each test, slowest first, and beside that file what the tests have logged.</summary>
    public void Save(string file)
    {
        File.WriteAllLines(file, _results.OrderByDescending(result => result.Seconds)
            .Select(result => $"{result.Seconds:0.00}\t{result.Outcome}\t{result.Name.ReplaceLineEndings(" ")}"));
        File.WriteAllLines(
            Path.ChangeExtension(file, "log"),
            _results.Where(result => result.Output != "").Select(result => $"== {result.Name}\n{result.Output}"));
    }

    /// <param name="phases">What the run's time went into.</param>
    /// <param name="limit">How long they may take together. A slow machine is reported, but fails no test.</param>
    /// <returns>Whether no test failed.</returns>
    public bool Finish(IReadOnlyList<(string Name, TimeSpan Took)> phases, TimeSpan? limit)
    {
        output.WriteLine("slowest tests:");
        foreach ((string method, double seconds) in _results.GroupBy(result => result.Method)
            .Select(rows => (rows.Key, Seconds: rows.Sum(row => row.Seconds)))
            .OrderByDescending(test => test.Seconds).Take(SlowestShown))
        {
            output.WriteLine($"{seconds,8:0.0} s  {method}");
        }

        foreach (IGrouping<string, string> names in _leftOut.Order().GroupBy(left => left.Reason, left => left.Name))
        {
            output.WriteLine($"left out, {names.Key}: {string.Join(", ", names)}");
        }

        foreach ((string reason, int count) in _results.Where(result => result.Outcome == Outcome.Skipped)
            .CountBy(result => result.Detail))
        {
            output.WriteLine($"skipped ({count}): {reason}");
        }

        foreach (TestResult result in _results.Where(result => result.Outcome == Outcome.Failed || result.IsRetry))
        {
            output.WriteLine($"{(result.IsRetry ? "passed only when run again" : "failed")}: {result.Name}");
        }

        TimeSpan total = phases.Aggregate(TimeSpan.Zero, (sum, phase) => sum + phase.Took);
        output.WriteLine($"time: {string.Join(", ", phases.Select(phase => $"{phase.Name} {Minutes(phase.Took)}"))}; "
            + $"total {Minutes(total)}");
        if (total > limit)
        {
            output.WriteLine($"over the limit of {limit.Value.TotalMinutes} min by {Minutes(total - limit.Value)}");
        }

        output.WriteLine(Counts(_results));
        return _results.TrueForAll(result => result.Outcome != Outcome.Failed);
    }

    private static string Minutes(TimeSpan time) => $"{(int)time.TotalMinutes} min {time.Seconds} s";

    private static string Counts(List<TestResult> results)
    {
        int Of(Outcome outcome) => results.Count(result => result.Outcome == outcome);
        return $"{Of(Outcome.Passed)} passed, {Of(Outcome.Failed)} failed"
            + (Of(Outcome.Skipped) > 0 ? $", {Of(Outcome.Skipped)} skipped" : "");
    }

    private TestResult FailUnexpectedSkip(TestResult result) =>
        failsSkips && IsAvoidableSkip(result)
            ? result with { Outcome = Outcome.Failed, Detail = $"skipped, which CI=true does not allow: {result.Detail}" }
            : result;

    // No package can supply what a container needs of the machine.
    private static bool IsAvoidableSkip(TestResult result) => result.Outcome == Outcome.Skipped
        && !result.Detail.StartsWith("no container can be booted here", StringComparison.Ordinal);
}
