namespace Cluster.Api.Contract;

/// <summary>One node's part of a report, without secrets. Its times are by that node's clock.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Files">JSON documents and texts, by file name.</param>
/// <param name="Log">Lines of its logs, oldest first.</param>
/// <param name="EventsSeenAt">When the running daemon applied each event, by the event's id.</param>
/// <param name="Gaps">What could not be collected, and why.</param>
public sealed record NodeReportDocument(
    string Node,
    IReadOnlyDictionary<string, string> Files,
    IReadOnlyList<LogLineDocument> Log,
    IReadOnlyDictionary<string, DateTime> EventsSeenAt,
    IReadOnlyList<string> Gaps)
{
    /// <summary>Why nothing was collected; absent if the node answered.</summary>
    public string? Missing { get; init; }

    /// <summary>How far its clock is ahead of the answering node's; negative if it is behind.</summary>
    public long ClockOffsetMs { get; init; }

    /// <summary>The greatest error of that offset: half the round trip.</summary>
    public long ClockErrorMs { get; init; }

    /// <summary>The part of a node that gave none.</summary>
    public static NodeReportDocument OfMissing(string node, string why) =>
        new(node, new Dictionary<string, string>(), [], new Dictionary<string, DateTime>(), []) { Missing = why };
}
