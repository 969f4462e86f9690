using System.Diagnostics;
using Cluster.Tests.Runner;

// cluster-test TIER FILTER PROGRAM... [-- XUNIT_OPTIONS]. An empty FILTER selects every test. ./cluster test calls it.
string[] own = [.. args.TakeWhile(argument => argument != "--")];
if (own is not [string tierName, string filter, _, ..] || !Enum.TryParse(tierName, ignoreCase: true, out Tier tier))
{
    await Console.Error.WriteLineAsync("usage: cluster-test quick|default|full FILTER PROGRAM... [-- XUNIT_OPTIONS]");
    return 2;
}

List<Suite> suites = [];
try
{
    foreach (List<Suite> listed in await Task.WhenAll(own[2..].Select(path =>
        new TestProgram(Path.GetFullPath(path), [.. args.Skip(own.Length + 1)]).ListAsync(filter == "" ? null : filter))))
    {
        suites.AddRange(listed);
    }
}
catch (InvalidOperationException error)
{
    await Console.Error.WriteLineAsync($"cluster: {error.Message}");
    Console.WriteLine("0 passed, 1 failed");
    return 1;
}

if (!suites.Exists(suite => suite.Tier <= tier))
{
    await Console.Error.WriteLineAsync(
        $"cluster: no test of the {tierName} tier has '{filter}' in its name. Give a part of Namespace.Class.Method"
        + (tier == Tier.Full ? "." : ", or try a larger tier."));
    return 2;
}

// No package can supply what these tests need of the machine.
string[] expectedSkips = ["no container can be booted here"];
var report = new Report(Console.Out, Environment.GetEnvironmentVariable("CI") == "true" ? expectedSkips : null);
foreach (IGrouping<(Tier Tier, bool IsAlone), Suite> stage in suites.Where(suite => suite.Tier <= tier)
    .GroupBy(suite => (suite.Tier, suite.IsAlone)).OrderBy(stage => stage.Key))
{
    // Each suite runs a test on every core, but most tests wait much of their time.
    var atOnce = new ParallelOptions { MaxDegreeOfParallelism = stage.Key.IsAlone ? 1 : 2 };
    await Parallel.ForEachAsync(stage.OrderBy(suite => suite.Name, StringComparer.Ordinal), atOnce, async (suite, _) =>
    {
        long started = Stopwatch.GetTimestamp();
        List<TestResult> results = await suite.RunAsync();
        report.Add(suite, results, Stopwatch.GetElapsedTime(started));
    });
}

return report.Finish() ? 0 : 1;
