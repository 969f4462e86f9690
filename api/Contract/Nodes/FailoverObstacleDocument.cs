namespace Cluster.Api.Contract;

/// <summary>Why the others would not take over from a failed node.</summary>
/// <param name="Kind">
/// <c>votes</c>, <c>manual</c>, <c>two-node</c>, <c>weak-evidence</c> or <c>maintenance</c>. A forecast also has
/// <c>no-device</c>, <c>shared-power</c>, <c>held</c>, <c>unmanaged</c>, <c>copy</c> and <c>no-place</c>.
/// </param>
/// <param name="Reason">What would happen.</param>
/// <param name="Remedy">What works instead.</param>
public sealed record FailoverObstacleDocument(string Kind, string Reason, string Remedy);
