namespace Cluster.Api.Archive.Records;

/// <summary>What of the history is asked for, newest first; null means all.</summary>
public sealed record HistoryQuery
{
    /// <summary>The kinds that <see cref="Family"/> takes, with what belongs to each beyond kinds that begin alike.</summary>
    private static readonly SortedDictionary<string, string[]> s_families = new(StringComparer.Ordinal)
    {
        ["action"] = [],
        ["fence"] = ["devices-changed", "readiness-changed", "workload-release"],
        ["group"] = ["groups-forgotten"],
        ["history"] = [],
        ["node"] = ["voters-changed", "cluster-assembled"],
        ["service"] = [],
        ["settings"] = [],
        ["token"] = [],
    };

    /// <summary>What <see cref="Family"/> may be.</summary>
    public static IReadOnlyCollection<string> Families => s_families.Keys;

    /// <summary>Only what comes before this.</summary>
    public HistoryPosition? Before { get; init; }

    /// <summary>How many at most.</summary>
    public required int Limit { get; init; }

    /// <summary>Only what names this node.</summary>
    public string? Node { get; init; }

    /// <summary>Only what belongs to this fence operation.</summary>
    public long? Operation { get; init; }

    /// <summary>Only what tells of this evidence.</summary>
    public string? Evidence { get; init; }

    /// <summary>Only what somebody with this in the name did, in capitals or not.</summary>
    public string? Who { get; init; }

    /// <summary>Only what has this text in one of its values, in capitals or not.</summary>
    public string? Text { get; init; }

    /// <summary>Only one of <see cref="Families"/>.</summary>
    public string? Family { get; init; }

    /// <summary>Not what is older (UTC).</summary>
    public DateTime? From { get; init; }

    /// <summary>Not what is newer (UTC).</summary>
    public DateTime? To { get; init; }

    /// <summary>Kinds that belong to the family and begin otherwise.</summary>
    internal IReadOnlyList<string> KindsOfFamily => s_families[Family!];

    /// <summary>Whether a record is asked for. The archive's own search means the same.</summary>
    public bool Takes(HistoryRecord record) =>
        record.IsListed
        && (Before is not { } before || record.Position < before)
        && (From is not { } from || record.AtUnixMs >= UnixMs(from))
        && (To is not { } to || record.AtUnixMs <= UnixMs(to))
        && (Node is null || record.Facts.Nodes.Contains(Node))
        && (Operation is null || record.Facts.Operation == Operation)
        && (Evidence is null || record.Facts.Evidence == Evidence)
        && (Who is null || record.Facts.Who.Any(each => each.Contains(Who, StringComparison.OrdinalIgnoreCase)))
        && (Text is null || record.Facts.Words.Contains(Text, StringComparison.OrdinalIgnoreCase))
        && (Family is null || record.Kind.StartsWith($"{Family}-", StringComparison.Ordinal) || KindsOfFamily.Contains(record.Kind));

    private static double UnixMs(DateTime time) => (time - DateTime.UnixEpoch).TotalMilliseconds;
}
