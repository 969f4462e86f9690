namespace Cluster.Api.Contract;

/// <summary>The caller's identity.</summary>
/// <param name="Name">The name in the caller's token or certificate; absent for a caller without one.</param>
/// <param name="Role">The caller's role.</param>
public sealed record CallerDocument(string? Name, ApiRole Role);
