using System.Diagnostics;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;

namespace Cluster.Tests.Runner;

/// <summary>A built xunit program.</summary>
/// <param name="path">Where it is.</param>
/// <param name="options">xunit options for every call.</param>
internal sealed class TestProgram(string path, IReadOnlyList<string> options)
{
    // The whole matrix of network cuts takes longer than any other suite.
    private static readonly TimeSpan s_limit =
        TimeSpan.FromMinutes(Environment.GetEnvironmentVariable("CLUSTER_NETNS") == "full" ? 90 : 40);

    /// <summary>Groups its tests into suites; every test is in exactly one.</summary>
    /// <param name="filter">A part of the full name of the wanted methods; null for all.</param>
    /// <exception cref="InvalidOperationException">The program did not list its tests.</exception>
    public async Task<List<Suite>> ListAsync(string? filter)
    {
        (int? code, string output) = await StartAsync(["-list", "full/json", .. Suite.Matching(filter)]);
        if (code != 0)
        {
            throw new InvalidOperationException($"{path} did not list its tests: {output}");
        }

        using var list = JsonDocument.Parse(output[output.IndexOf('[', StringComparison.Ordinal)..(output.LastIndexOf(']') + 1)]);
        return
        [
            .. list.RootElement.EnumerateArray()
                .GroupBy(test => (Name: Suite.NameOf(test.GetProperty("Class").GetString()!), Tier: TierOf(test)))
                .Select(tests => new Suite(this, tests.Key.Name, tests.Key.Tier, filter)
                {
                    IsAlone = tests.Any(test => Traits(test, "Machine").Contains("Exclusive")),
                }),
        ];
    }

    /// <summary>Runs the selected tests. A crash, a hang or a run without tests is reported as a failed test.</summary>
    public async Task<List<TestResult>> RunAsync(string name, IEnumerable<string> selection)
    {
        string report = Path.GetTempFileName();
        try
        {
            (int? code, string output) = await StartAsync(["-noColor", "-xml", report, .. selection]);
            List<TestResult> results = ReadOrNothing(report);
            if (results.Count == 0 || code != (results.Exists(result => result.Outcome == Outcome.Failed) ? 1 : 0))
            {
                string how = code is null ? $"was killed after {s_limit.TotalMinutes} minutes" : $"exited with {code}";
                results.Add(TestResult.Error(name, $"the test program {how} and reported {results.Count} tests:\n{output}"));
            }

            return results;
        }
        finally
        {
            File.Delete(report);
        }
    }

    private static List<TestResult> ReadOrNothing(string report)
    {
        try
        {
            return TestResult.Read(XDocument.Load(report));
        }
        catch (XmlException)
        {
            return [];
        }
    }

    private static Tier TierOf(JsonElement test) => Traits(test, nameof(Tier)).Select(Enum.Parse<Tier>).DefaultIfEmpty().Max();

    private static IEnumerable<string> Traits(JsonElement test, string name) =>
        test.TryGetProperty("Traits", out JsonElement traits) && traits.TryGetProperty(name, out JsonElement values)
            ? values.EnumerateArray().Select(value => value.GetString()!)
            : [];

    /// <returns>Its exit code, or null if it had to be killed; and all that it printed.</returns>
    private async Task<(int? Code, string Output)> StartAsync(IEnumerable<string> arguments)
    {
        // To a file: a pipe stays open, and would hold up the run, as long as a process that a test left behind lives.
        // With default signal handling: a run in the background inherits an ignored SIGINT, which some tests send.
        const string Script = "exec env --default-signal \"$@\" </dev/null >\"$0\" 2>&1";
        string log = Path.GetTempFileName();
        using Process process = Process.Start(new ProcessStartInfo(
            "/bin/sh", ["-c", Script, log, path, "-noAutoReporters", .. options, .. arguments])
        {
            WorkingDirectory = Path.GetDirectoryName(path),
        })!;
        await process.WaitForExitAsync().WaitAsync(s_limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        int? code = process.HasExited ? process.ExitCode : null;
        process.Kill(entireProcessTree: true);
        string output = await File.ReadAllTextAsync(log);
        File.Delete(log);
        return (code, output);
    }
}
