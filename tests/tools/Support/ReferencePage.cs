using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Tests.Support;

/// <summary>Compares a page of <c>docs/reference</c> with the code; <c>CLUSTER_GOLDEN=write</c> rewrites it.</summary>
public static partial class ReferencePage
{
    public static string PathOf(string page) => Path.Combine(RepositoryLayout.Root, "docs", "reference", $"{page}.md");

    /// <returns>What is wrong, or null.</returns>
    public static string? Check(string page, string generated)
    {
        string path = PathOf(page);
        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            File.WriteAllText(path, generated);
        }

        string kept = File.ReadAllText(path);
        int line = kept.AsSpan(0, kept.AsSpan().CommonPrefixLength(generated)).Count('\n') + 1;
        return kept == generated ? null : $"{path}:{line} differs from the code: rewrite it with CLUSTER_GOLDEN=write";
    }

    /// <summary>For a page that arranges its tables itself.</summary>
    /// <param name="page">Its name.</param>
    /// <param name="generate">From the name in a row's first cell and its other cells, what those cells should be.</param>
    /// <returns>What is wrong, or null.</returns>
    public static string? CheckRows(string page, Func<string, string[], string[]> generate) =>
        Check(page, NamedRow().Replace(File.ReadAllText(PathOf(page)), row =>
        {
            string name = row.Groups["name"].Value;
            string[] cells = generate(name, [.. row.Groups["cell"].Captures.Select(cell => cell.Value.Trim())]);
            return $"| `{name}` |{string.Concat(cells.Select(cell => cell.Length == 0 ? " |" : $" {cell} |"))}";
        }));

    public static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal).Replace('\n', ' ');

    [GeneratedRegex(@"(?m)^\| `(?<name>[^`]+)` \|(?:(?<cell>(?:\\\||[^|\n])*)\|)+$")]
    private static partial Regex NamedRow();
}
