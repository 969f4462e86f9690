namespace Cluster.Api.Contract;

/// <summary>A line of a node's log.</summary>
/// <param name="At">When it was logged (UTC), by that node's clock.</param>
/// <param name="Boot">The id of the machine's boot.</param>
/// <param name="Source">The program, such as clusterd, lockd, cluster-dlmd, systemd or kernel.</param>
/// <param name="Text">The message.</param>
public sealed record LogLineDocument(DateTime At, string Boot, string Source, string Text);
