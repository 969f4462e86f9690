using System.Diagnostics;
using Cluster.Tests.Runner;

// ./cluster test calls it.
if (Options.Parse(args) is not { } options)
{
    await Console.Error.WriteLineAsync(Options.Usage);
    return 2;
}

const string AfterFailure = "because a test had failed (--all goes on)";
using var stop = new CancellationTokenSource();
bool isStopping = false;
long began = Stopwatch.GetTimestamp();
List<(string Name, List<Job> Jobs)> queues;
try
{
    List<TestMethod>[] listed = await Task.WhenAll(
        options.Programs.Select(path => new TestProgram(Path.GetFullPath(path), options.XunitOptions).ListAsync()));
    List<TestMethod> all = [.. listed.SelectMany(tests => tests)];

    // The parts of the full tier run one after the other, so that benchmarks and guests have the machine to themselves.
    queues =
    [
        .. all.Where(test => test.RunsIn(options.Tier) || (options.WithShipped && test.RunsIn(Tier.Shipped)))
            .Where(test => !(options.WithoutQuick && test.RunsIn(Tier.Quick)))
            .Where(test => test.FullName.Contains(options.Filter, StringComparison.OrdinalIgnoreCase))
            .GroupBy(test => options.Tier == Tier.Full ? Tables.PartOf(test.Class) : "tests")
            .Where(part => options.Part is null || part.Key == options.Part)
            .OrderBy(part => Tables.Parts.IndexOf(part.Key))
            .Select(part => (part.Key, Suite.Of(part, all).ToList<Job>())),
    ];
}
catch (InvalidOperationException error)
{
    await Console.Error.WriteLineAsync($"cluster: {error.Message}");
    Console.WriteLine("0 passed, 1 failed");
    return 1;
}

if (queues.Count == 0)
{
    string tier = options.WithoutQuick ? "ci" : options.Tier.ToString().ToLowerInvariant();
    string scope = options.Part is null ? $"{tier} tier" : $"part {options.Part}";
    await Console.Error.WriteLineAsync(
        $"cluster: no test of the {scope} has '{options.Filter}' in its name. Give a part of Namespace.Class.Method"
        + (options is { Tier: Tier.Full, Part: null } ? "." : ", or try the full tier."));
    return 2;
}

queues[0].Jobs.AddRange(options.Checks.Select(program => new Check(program)));

var report = new Report(Console.Out, failsSkips: Environment.GetEnvironmentVariable("CI") == "true");
Changes? changes = options.ChangesFile is null ? null : new Changes(File.ReadAllLines(options.ChangesFile));
List<(string Name, TimeSpan Took)> phases = [.. options.Phases];
foreach ((string name, List<Job> jobs) in queues)
{
    string? passed = options.PassedFolder is null ? null : Path.Combine(options.PassedFolder, name);
    if (options.Part is null && File.Exists(passed))
    {
        report.LeaveOut(name, "passed before on this product code");
        continue;
    }

    if (passed is not null)
    {
        File.Delete(passed);
    }

    int unproven = report.Unproven;
    await JobQueue.RunAsync(Tables.InStartingOrder(jobs).OrderBy(DistanceTo), RunAsync);
    phases.Add((name, Stopwatch.GetElapsedTime(began)));
    began = Stopwatch.GetTimestamp();
    if (passed is not null && report.Unproven == unproven)
    {
        File.WriteAllText(passed, "");
    }
}

if (options.ResultsFile is { } file)
{
    report.Save(file);
}

return report.Finish(phases, options.Limit) ? 0 : 1;

int? DistanceTo(Job job) => changes is not null && job is Suite suite ? changes.DistanceTo(suite) : 0;

async Task RunAsync(Job job)
{
    // With half as much again, because a suite's time depends on those beside it.
    TimeSpan ends = Stopwatch.GetElapsedTime(began) + (Tables.DurationOf(job) * 1.5);
    TimeSpan? left = phases.Aggregate(options.Limit, (rest, phase) => rest - phase.Took);
    switch (DistanceTo(job))
    {
        case null:
            report.LeaveOut(job.Name, "not built from what changed");
            break;
        case >= 0 when Volatile.Read(ref isStopping):
            report.LeaveOut(job.Name, AfterFailure);
            break;

        // However long the build took, the tests get half of the limit.
        case > 0 when ends > left && ends > options.Limit / 2:
            report.LeaveOut(job.Name, "for lack of time, though the changes can affect them (--all runs them)");
            break;
        default:
            await RunUntilStoppedAsync(job);
            break;
    }
}

async Task RunUntilStoppedAsync(Job job)
{
    try
    {
        long started = Stopwatch.GetTimestamp();
        (List<TestResult> results, TimeSpan cpu) = await job.RunAsync(stop.Token);
        report.Add(job, results, Stopwatch.GetElapsedTime(started), cpu);

        // The bug that fails one suite may keep others waiting. Those that run get some time to end, and so to clean up.
        if (changes is not null && options.Limit is { } limit && results.Exists(result => result.Outcome == Outcome.Failed)
            && !Interlocked.Exchange(ref isStopping, true))
        {
            stop.CancelAfter(limit / 5);
        }
    }
    catch (OperationCanceledException) when (stop.IsCancellationRequested)
    {
        report.LeaveOut(job.Name, AfterFailure);
    }
}
