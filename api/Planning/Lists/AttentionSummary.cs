using Cluster.Api.Contract;

namespace Cluster.Api.Planning;

/// <summary>Merges the attention items whose headlines differ only in their subject, as those of a failed rack do.</summary>
public static class AttentionSummary
{
    /// <summary>So many similar items still keep their own details and remedies.</summary>
    public const int MaxApart = 3;

    /// <returns>The items in their order, each merged one in the place of its first.</returns>
    public static IReadOnlyList<AttentionDocument> Of(IEnumerable<AttentionDocument> items) =>
    [
        .. items.GroupBy(item => (item.Cause, item.Severity, item.Stale, item.Transient, Pattern(item)))
            .SelectMany(same => same.Count() > MaxApart ? [Merge([.. same])] : same.ToArray()),
    ];

    private static string Pattern(AttentionDocument item) =>
        string.Join(' ', (item.Headline ?? item.Problem).Split(' ').Where(word => word.TrimEnd(',', ':') != item.Subject));

    private static AttentionDocument Merge(AttentionDocument[] same)
    {
        AttentionDocument first = same[0];
        string[] subjects = [.. same.Select(item => item.Subject)];
        string own = first.Headline ?? first.Problem;
        string headline = own.StartsWith($"{first.Subject} ", StringComparison.Ordinal)
            ? $"each of {same.Length} nodes{own[first.Subject.Length..]}"
            : $"{own}, with {same.Length - 1} similar problems";
        string detail = LargeCluster.Few(subjects) + (first.Detail is null ? "" : $"; for {first.Subject}: {first.Detail}");
        return first with
        {
            Headline = headline,
            Detail = detail,
            Problem = $"{headline}: {detail}",
            Remedy = same.All(item => item.Remedy == first.Remedy)
                ? first.Remedy
                : $"for {first.Subject}: {first.Remedy}. For the others, see: clusterctl status "
                    + (first.Cause is null ? "--all" : $"--cause {first.Cause}"),
            Subjects = subjects,
        };
    }
}
