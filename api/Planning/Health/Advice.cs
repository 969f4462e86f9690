using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// Makes attention items. A headline holds no text from a device or a peer, so it stays short. No text holds a running time,
/// which would change the document's ETag with each read.
/// </summary>
internal static class Advice
{
    public static AttentionDocument Warning(string cause, string subject, string headline, string? detail, string remedy) =>
        AttentionDocument.Of(AttentionSeverity.Warning, cause, subject, headline, detail, remedy);

    public static AttentionDocument Serious(string cause, string subject, string headline, string? detail, string remedy) =>
        AttentionDocument.Of(AttentionSeverity.Serious, cause, subject, headline, detail, remedy);

    public static AttentionDocument InProgress(this AttentionDocument item) => item with { Transient = true };

    public static AttentionDocument LastKnown(AttentionDocument item, bool isQuorate) => item with
    {
        Problem = $"last known: {item.Problem}",
        Headline = $"last known: {item.Headline}",
        Remedy = isQuorate ? item.Remedy : $"once there is quorum, {item.Remedy}",
        Stale = true,
    };

    /// <summary>The first few names, and how many more there are.</summary>
    public static string Few(IReadOnlyCollection<string> names) => LargeCluster.Few(names);

    /// <summary>An enum's value as JSON has it.</summary>
    public static string Word<T>(T value)
        where T : struct, Enum => EnumWords.Of(value);
}
