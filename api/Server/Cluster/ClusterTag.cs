using System.Security.Cryptography;
using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// The version of what a cluster document tells, as a weak ETag. What only counts time or the log (how long a lease runs, how far the log is) does not change it, so that whoever looks again every few
/// seconds is told that nothing is new.
/// </summary>
internal static class ClusterTag
{
    public static string Of(ClusterDocument document)
    {
        using var hash = SHA256.Create();
        using (var stream = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            JsonSerializer.Serialize(stream, document.WithoutRunningValues(), ApiJson.Default.ClusterDocument);
        }

        return $"W/\"{Convert.ToHexStringLower(hash.Hash.AsSpan(0, 8))}\"";
    }
}
