namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Names the author of a write that has no <c>who</c>. An older daemon would refuse a new field.</summary>
internal static class WhoHeader
{
    public static RequestHeaderMetadata Metadata { get; } =
        new("Cluster-Who", "Who makes the change, percent-encoded; recorded with it.");

    /// <summary>The name as it was sent; null if there is none.</summary>
    public static string? Given(HttpRequest request) =>
        Uri.UnescapeDataString(request.Headers[Metadata.Name].ToString()).Trim() is { Length: > 0 } name ? name : null;

    /// <summary>The name as it is recorded; null if there is none.</summary>
    /// <exception cref="ProblemException">It is too long, or not plain text.</exception>
    public static string? Signed(HttpRequest request) => Given(request) is { } name ? RequestBody.Who(name) : null;
}
