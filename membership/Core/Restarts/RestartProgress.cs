namespace Cluster.Membership;

/// <summary>How far the preparation of a restart has come. The daemon may exit when both are null.</summary>
/// <param name="Refusal">Why it can't restart, and what to do.</param>
/// <param name="WaitsFor">What has yet to happen.</param>
public readonly record struct RestartProgress(RestartRefusal? Refusal, string? WaitsFor);
