namespace Cluster.Api.Contract;

/// <summary>A successful health check.</summary>
/// <param name="Status"><c>live</c> or <c>ready</c>.</param>
public sealed record HealthDocument(string Status);
