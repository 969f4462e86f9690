namespace Cluster.Api.Contract;

/// <summary>A silence that a node survived.</summary>
/// <param name="At">When it ended (UTC).</param>
/// <param name="SilentMs">Its length, in milliseconds.</param>
/// <param name="Cause">
/// The likely cause: <c>pause</c>, <c>network</c>, <c>crash</c> or <c>unknown</c>. Later releases may add causes.
/// </param>
/// <param name="AllowedMs">The silence after which it would have been declared down; absent if there was no limit.</param>
public sealed record NearMissDocument(DateTime At, long SilentMs, string Cause, long? AllowedMs = null);
