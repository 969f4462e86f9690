using System.Text.RegularExpressions;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Doctor;

/// <summary>A large cluster's findings, the worst first. One stands for all that differ only in nodes and figures.</summary>
internal static partial class FindingSummary
{
    public static IEnumerable<Finding> Of(IEnumerable<Finding> findings, HashSet<string> nodes) => findings
        .OrderByDescending(finding => finding.Severity)
        .GroupBy(finding => (finding.Check, finding.Severity, finding.Cause, Pattern(finding.What, nodes)))
        .SelectMany(same => same.Count() > AttentionSummary.MaxApart
            ? [same.First() with { What = $"{same.Count()} findings like this: {same.First().What}" }]
            : same.ToArray())
        .Select(each => each with { What = Shorten(each.What), Remedy = each.Remedy is null ? null : Shorten(each.Remedy) });

    private static string Pattern(string text, HashSet<string> nodes) => string.Join(
        ' ', text.Split(": ")[0].Split([' ', ',', '\'']).Where(word => !nodes.Contains(word) && !word.Any(char.IsAsciiDigit)));

    private static string Shorten(string text) => LongList().Replace(text, list => LargeCluster.Few(list.Value.Split(", ")));

    [GeneratedRegex(@"(?:[\w.-]+, ){8,}[\w.-]+")]
    private static partial Regex LongList();
}
