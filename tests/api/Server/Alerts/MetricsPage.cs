using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Cluster.Api.Server.Tests.Alerts;

/// <summary>What <c>docs/reference/metrics.md</c> says: a row of a table for each metric, or for all that begin alike (<c>kestrel_*</c>).</summary>
internal sealed partial class MetricsPage
{
    private readonly string[] _prefixes;

    private MetricsPage(string text)
    {
        Rows = Row().Matches(text).ToDictionary(
            row => row.Groups["name"].Value,
            row => (row.Groups["type"].Value, Word().Matches(row.Groups["labels"].Value).Select(label => label.Groups["word"].Value).ToHashSet(StringComparer.Ordinal)),
            StringComparer.Ordinal);
        _prefixes = [.. Prefix().Matches(text).Select(match => match.Groups["prefix"].Value)];
    }

    /// <summary>Type and labels of each metric that has a row of its own.</summary>
    public IReadOnlyDictionary<string, (string Type, HashSet<string> Labels)> Rows { get; }

    public static MetricsPage Read() => new(File.ReadAllText(InRepository("docs/reference/metrics.md")));

    public static string InRepository(string path, [CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../..", path));

    /// <summary>Whether the metric stands on the page, by its name or among those that begin alike.</summary>
    public bool Lists(string metric) => Rows.ContainsKey(metric) || _prefixes.Any(prefix => metric.StartsWith(prefix, StringComparison.Ordinal));

    [GeneratedRegex(@"^\| `(?<name>[a-z_]+)` \| (?<type>gauge|counter|histogram) \|(?<labels>[^|]*)\|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("`(?<word>[a-z_]+)`")]
    private static partial Regex Word();

    [GeneratedRegex(@"`(?<prefix>[a-z_]+_)\*`")]
    private static partial Regex Prefix();
}
