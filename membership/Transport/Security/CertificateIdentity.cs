using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>What a revocation knows a certificate by.</summary>
/// <param name="IsNode">Whether it is a node's, rather than a user's.</param>
/// <param name="Name">The node or user.</param>
/// <param name="Key">SHA-256 of its public key, in lowercase hexadecimal. Unlike a serial number, it outlasts a renewal.</param>
/// <param name="IssuedAt">When it was issued, in Unix seconds.</param>
public sealed record CertificateIdentity(bool IsNode, string Name, string Key, long IssuedAt)
{
    /// <summary>Reads a certificate without verifying it; null if it names neither a node nor a user.</summary>
    public static CertificateIdentity? Of(X509Certificate2? certificate)
    {
        if (certificate is null)
        {
            return null;
        }

        SubjectNames names = SubjectNames.Of(certificate);
        string? node = names.Peer?.Node;
        string? name = node ?? names.Uris.Select(UserName.TryParse).OfType<UserName>().FirstOrDefault()?.User;
        return name is null ? null : new CertificateIdentity(
            node is not null,
            name,
            Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.EncodedKeyValue.RawData)),
            new DateTimeOffset(certificate.NotBefore).ToUnixTimeSeconds() + (long)CertificateAuthority.Backdating.TotalSeconds);
    }

    /// <summary>The same for the first certificate in a PEM text; null also if there is none.</summary>
    public static CertificateIdentity? OfPem(string pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return Of(certificate);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
