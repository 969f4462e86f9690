using System.Text.Json;
using System.Xml;
using System.Xml.Linq;

namespace Cluster.Tests.Runner;

/// <summary>A built xunit program.</summary>
/// <param name="path">Where it is.</param>
/// <param name="options">xunit options for every call.</param>
internal sealed class TestProgram(string path, IReadOnlyList<string> options)
{
    /// <summary>Its name, which is also that of its project.</summary>
    public string Name => Path.GetFileName(path);

    /// <summary>All of its test methods.</summary>
    /// <exception cref="InvalidOperationException">The program did not list its tests.</exception>
    public async Task<List<TestMethod>> ListAsync()
    {
        (int? code, string output, _) = await StartAsync(["-list", "full/json"], Demand.Shared, CancellationToken.None);
        if (code != 0)
        {
            throw new InvalidOperationException($"{path} did not list its tests: {output}");
        }

        using var list = JsonDocument.Parse(output[output.IndexOf('[', StringComparison.Ordinal)..(output.LastIndexOf(']') + 1)]);
        return [.. list.RootElement.EnumerateArray().Select(test => TestMethod.Read(this, test))];
    }

    /// <summary>Runs the selected tests. A crash, a hang or a run without tests is reported as a failed test.</summary>
    public async Task<(List<TestResult> Results, TimeSpan Cpu)> RunAsync(
        string name, string[] selection, Demand demand, CancellationToken cancellation)
    {
        string report = Path.GetTempFileName();
        try
        {
            Execution run = await StartAsync(["-noColor", "-result-xml", report, .. selection], demand, cancellation);
            XDocument document = LoadOrEmpty(report);
            List<TestResult> results = TestResult.Read(document);

            // Explicit tests are reported as not run, and give no result.
            int expected = results.Exists(result => result.Outcome == Outcome.Failed) ? 1 : 0;
            if (!document.Descendants("test").Any() || run.ExitCode != expected)
            {
                results.Add(TestResult.Error(
                    name, $"the test program {run.Ending} and reported {results.Count} tests:\n{run.Output}"));
            }

            return (results, run.Cpu);
        }
        finally
        {
            File.Delete(report);
        }
    }

    private static XDocument LoadOrEmpty(string report)
    {
        try
        {
            return XDocument.Load(report);
        }
        catch (XmlException)
        {
            return new XDocument();
        }
    }

    private Task<Execution> StartAsync(string[] arguments, Demand demand, CancellationToken cancellation) =>
        Execution.RunAsync(path, ["-noAutoReporters", .. options, .. arguments], demand, cancellation);
}
