using System.Security.Cryptography;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>An enrolled worker.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Name">Its member's name.</param>
/// <param name="Address">Its peer address, as IP:PORT.</param>
/// <param name="Key">Its key's fingerprint. A key lasts as long as the data folder, so another one means lost data.</param>
internal sealed record RosterEntry(uint Id, string Name, string Address, string Key)
{
    public static string FingerprintOf(ECDsa key) => Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
}
