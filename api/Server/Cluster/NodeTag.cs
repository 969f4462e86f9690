using System.Globalization;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Cluster;

/// <summary>The version of what is kept of a node, as the API writes it: 16 hexadecimal digits, in quotes where it is an ETag.</summary>
internal static class NodeTag
{
    public static string Of(ulong version) => version.ToString("x16", CultureInfo.InvariantCulture);

    public static ulong Parse(string tag) => ulong.Parse(tag, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    /// <summary>What an If-Match header asks for; 0 when it is absent or says that any version will do.</summary>
    /// <exception cref="ProblemException">It makes no sense.</exception>
    public static ulong Asked(HttpRequest request, string path)
    {
        string header = request.Headers.IfMatch.ToString();
        if (header.Length == 0 || header == "*")
        {
            return 0;
        }

        return ulong.TryParse(header.Trim('"'), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong version) && version != 0
            ? version
            : throw Problems.InvalidParameter(
                $"If-Match: {Problems.Shown(header)} is not a valid version; pass the ETag of GET {path} with its quotes, or omit the header.");
    }
}
