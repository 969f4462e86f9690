using System.Text.RegularExpressions;

namespace Cluster.Integration.Tests.Release;

/// <summary>Lists the product's own metrics: a line for each with its type, and a line for each of its labels.</summary>
internal static partial class MetricNames
{
    /// <summary>From a scrape. The metrics of .NET and its web server are left out.</summary>
    public static IEnumerable<string> InScrape(string text)
    {
        string metric = "";
        foreach (string line in text.Split('\n'))
        {
            if (line.Split(' ') is ["#", "TYPE", string name, string type] && Own().IsMatch(name))
            {
                metric = name;
                yield return $"{metric}: {type}";
            }
            else if (Own().IsMatch(line))
            {
                foreach (string label in Label().Matches(line).Select(match => match.Groups[1].Value).Except(["le"]))
                {
                    yield return $"{metric} label {label}";
                }
            }
        }
    }

    /// <summary>From the tables of <c>docs/reference/metrics.md</c>.</summary>
    public static IEnumerable<string> OnPage(string path) => Row().Matches(File.ReadAllText(path)).SelectMany(row =>
        row.Groups["label"].Captures
            .Select(label => $"{row.Groups["name"]} label {label}")
            .Prepend($"{row.Groups["name"]}: {row.Groups["type"]}"));

    [GeneratedRegex("^(cluster|process)_")]
    private static partial Regex Own();

    [GeneratedRegex("[{,]([a-z_]+)=\"")]
    private static partial Regex Label();

    [GeneratedRegex(@"(?m)^\| `(?<name>\w+)` \| (?<type>counter|gauge|histogram) \|(?:,? `(?<label>\w+)`)* \|")]
    private static partial Regex Row();
}
