namespace Cluster.Api.Contract;

/// <summary>Why the others would not take over from a failed node, even if its fence devices work.</summary>
/// <param name="Kind"><c>votes</c>, <c>manual</c>, <c>two-node</c> or <c>weak-evidence</c>.</param>
/// <param name="Reason">What would happen.</param>
/// <param name="Remedy">What works instead.</param>
public sealed record FailoverObstacleDocument(string Kind, string Reason, string Remedy);
