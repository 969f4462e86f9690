using System.Globalization;

namespace Cluster.Tests.Runner;

/// <summary>The embedded tables <c>parts.tsv</c> and <c>durations.tsv</c>.</summary>
internal static class Tables
{
    private static readonly List<string[]> s_parts = Read("parts.tsv");

    private static readonly Dictionary<string, int> s_seconds =
        Read("durations.tsv").ToDictionary(row => row[1], row => int.Parse(row[0], CultureInfo.InvariantCulture));

    /// <summary>The parts of the full tier, in the order in which they run.</summary>
    public static List<string> Parts { get; } = [.. s_parts.Select(row => row[0]).Distinct()];

    /// <summary>The part with the longest prefix of the class's name.</summary>
    public static string PartOf(string testClass) =>
        s_parts.Where(row => testClass.StartsWith(row[2], StringComparison.Ordinal)).MaxBy(row => row[2].Length)?[0] ?? Parts[0];

    /// <summary>Longest first, so that no long job runs alone at the end. A job without a record counts as short.</summary>
    public static IEnumerable<Job> InStartingOrder(IEnumerable<Job> jobs) =>
        jobs.OrderByDescending(job => s_seconds.GetValueOrDefault(job.Name)).ThenBy(job => job.Name, StringComparer.Ordinal);

    private static List<string[]> Read(string name)
    {
        using var reader = new StreamReader(typeof(Tables).Assembly.GetManifestResourceStream(name)!);
        return
        [
            .. reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(line => !line.StartsWith('#')).Select(line => line.Split('\t')),
        ];
    }
}
