using System.Globalization;
using System.Xml.Linq;

namespace Cluster.Tests.Runner;

internal enum Outcome
{
    Passed,
    Failed,
    Skipped,
}

/// <summary>The result of one test, or of one row of a theory.</summary>
/// <param name="Name">With the arguments of its row.</param>
/// <param name="Method">The full name of its method.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Detail">The failure, or the reason for the skip.</param>
internal sealed record TestResult(string Name, string Method, Outcome Outcome, string Detail)
{
    private const string WaitTimeout = "Cluster.Tests.Support.WaitTimeoutException";

    public double Seconds { get; init; }

    /// <summary>What the test has logged, such as the times that it measured.</summary>
    public string Output { get; init; } = "";

    /// <summary>Whether it opted in, and failed by nothing but a timeout while waiting.</summary>
    public bool MayRetry { get; init; }

    /// <summary>Whether this is the result of a second run.</summary>
    public bool IsRetry { get; init; }

    /// <summary>A failure that belongs to no single test.</summary>
    public static TestResult Error(string name, string detail) => new(name, name, Outcome.Failed, detail);

    /// <summary>Reads a report in xunit's XML format.</summary>
    public static List<TestResult> Read(XDocument report) =>
    [
        .. report.Descendants("test").Where(test => (string?)test.Attribute("result") != "NotRun").Select(OfTest),
        .. report.Descendants("error").Select(error => Error($"{error.Attribute("type")?.Value} error", Failure(error))),
    ];

    private static TestResult OfTest(XElement test)
    {
        (Outcome outcome, string detail) = (string?)test.Attribute("result") switch
        {
            "Pass" => (Outcome.Passed, ""),
            "Skip" => (Outcome.Skipped, Unescape(test.Element("reason")?.Value ?? "")),
            _ => (Outcome.Failed, Failure(test)),
        };
        string method = $"{test.Attribute("type")?.Value}.{test.Attribute("method")?.Value}";
        return new TestResult(test.Attribute("name")?.Value ?? method, method, outcome, detail)
        {
            Seconds = double.Parse(test.Attribute("time")?.Value ?? "0", CultureInfo.InvariantCulture),
            Output = Unescape(test.Element("output")?.Value ?? ""),
            MayRetry = (string?)test.Element("failure")?.Attribute("exception-type") == WaitTimeout
                && test.Descendants("trait").Any(trait => (string?)trait.Attribute("name") == "Retry")
                && !test.Descendants("warning").Any(),
        };
    }

    private static string Failure(XElement test) => Unescape(string.Join(
        '\n', test.Descendants().Where(part => part.Name.LocalName is "message" or "stack-trace" or "output" or "warning")
            .Select(part => part.Value)));

    private static string Unescape(string text) => text.Replace("\\n", "\n", StringComparison.Ordinal);
}
