using System.Globalization;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Versions of documents as entity tags (RFC 9110 §8.8.3, §13.1).</summary>
internal static class EntityVersions
{
    public static string Tag(ulong version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");

    /// <summary>The version that a change is made from, by <c>If-Match</c>, <c>If-None-Match: *</c> (0: it must be new) or the body; null for whichever is there.</summary>
    /// <exception cref="ProblemException">They make no sense, or contradict each other.</exception>
    public static ulong? BasedOn(HttpRequest request, ulong? body)
    {
        string match = request.Headers.IfMatch.ToString();
        string noneMatch = request.Headers.IfNoneMatch.ToString();
        ulong? header = null;
        if (noneMatch.Length > 0)
        {
            header = noneMatch == "*" && match.Length == 0
                ? 0UL
                : throw Problems.InvalidParameter($"If-None-Match: {Problems.Shown(noneMatch)} is invalid here; use * to require that it does not exist, and omit If-Match.");
        }
        else if (match.Length > 0 && match != "*")
        {
            header = ulong.TryParse(match.Trim('"'), NumberStyles.None, CultureInfo.InvariantCulture, out ulong version)
                ? version
                : throw Problems.InvalidParameter($"If-Match: {Problems.Shown(match)} is invalid; use the version in quotes, as in the ETag.");
        }

        return header is { } one && body is { } other && one != other
            ? throw Problems.InvalidParameter($"The header has version {one}, but 'basedOn' has {other}. Use the same in both, or omit one.")
            : header ?? body;
    }
}
