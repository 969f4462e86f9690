using System.Globalization;

namespace Cluster.Tests.Runner;

/// <summary>The embedded tables <c>parts.tsv</c>, <c>subjects.tsv</c> and <c>durations.tsv</c>.</summary>
internal static class Tables
{
    private static readonly List<string[]> s_parts = Read("parts.tsv");
    private static readonly List<string[]> s_subjects = Read("subjects.tsv");

    private static readonly Dictionary<string, int> s_seconds =
        Read("durations.tsv").ToDictionary(row => row[1], row => int.Parse(row[0], CultureInfo.InvariantCulture));

    /// <summary>The parts of the full tier, in the order in which they run.</summary>
    public static List<string> Parts { get; } = [.. s_parts.Select(row => row[0]).Distinct()];

    /// <summary>The part with the longest prefix of the class's name.</summary>
    public static string PartOf(string testClass) =>
        s_parts.Where(row => testClass.StartsWith(row[2], StringComparison.Ordinal)).MaxBy(row => row[2].Length)?[0] ?? Parts[0];

    /// <summary>The paths that the class is there to test, by the longest prefix of its name.</summary>
    public static string[] SubjectsOf(string testClass) => s_subjects
        .Where(row => testClass.StartsWith(row[0], StringComparison.Ordinal)).MaxBy(row => row[0].Length)?[1].Split(' ') ?? [];

    /// <summary>A job without a record counts as short.</summary>
    public static TimeSpan DurationOf(Job job) => TimeSpan.FromSeconds(s_seconds.GetValueOrDefault(job.Name, 20));

    /// <summary>Longest first, so that no long job runs alone at the end.</summary>
    public static IEnumerable<Job> InStartingOrder(IEnumerable<Job> jobs) =>
        jobs.OrderByDescending(DurationOf).ThenBy(job => job.Name, StringComparer.Ordinal);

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
