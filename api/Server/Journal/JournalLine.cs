namespace Cluster.Api.Server.Journal;

/// <summary>Something that happened to the cluster and gets one line in this node's log.</summary>
/// <param name="Kind">Selects the line's event id, level and sentence.</param>
/// <param name="Subject">The node or lock space that it is about; empty for neither.</param>
/// <param name="Detail">The cause, the evidence or the figures that complete the sentence.</param>
internal readonly record struct JournalLine(JournalKind Kind, string Subject, string Detail);
