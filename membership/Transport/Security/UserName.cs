using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>
/// The name that the certificate of somebody who uses a cluster's API carries, as a URI among its subject alternative names: <c>cluster://CLUSTER/ROLE/USER</c>. It is no
/// <see cref="PeerName"/>, so no daemon takes its bearer for a node.
/// </summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Role">What they may do.</param>
/// <param name="User">Who it is.</param>
public sealed record UserName(string ClusterId, string Role, string User)
{
    private const string Scheme = "cluster://";

    /// <summary>Reads a URI; null when it is no name of this kind.</summary>
    public static UserName? TryParse(string uri)
    {
        string[] parts = uri.StartsWith(Scheme, StringComparison.Ordinal) ? uri[Scheme.Length..].Split('/') : [];
        return parts.Length == 3 && parts.All(PeerName.IsName) ? new UserName(parts[0], parts[1], parts[2]) : null;
    }

    /// <summary>Whom a certificate proves, if one of these CAs has signed it for this end of TLS and it is good now; null for nobody.</summary>
    /// <param name="certificate">The certificate, of which the handshake has shown that its bearer has the key.</param>
    /// <param name="authorities">The CAs that count.</param>
    /// <param name="now">The time.</param>
    /// <param name="refusal">Why it proves nobody; null if it proves somebody.</param>
    public static UserName? Of(X509Certificate2 certificate, X509Certificate2Collection authorities, DateTimeOffset now, out string? refusal)
    {
        refusal = PeerCertificateCheck
            .Follow(certificate, SentChains.Of(certificate), authorities, CertificateAuthority.ClientUsage, now).Problem;
        UserName[] names = refusal is null ? [.. SubjectNames.Of(certificate).Uris.Select(TryParse).OfType<UserName>()] : [];
        refusal ??= names.Length == 1 ? null : $"it names no user (no single URI {Scheme}CLUSTER/ROLE/USER)";
        return refusal is null ? names[0] : null;
    }

    /// <summary>The URI.</summary>
    public override string ToString() => $"{Scheme}{ClusterId}/{Role}/{User}";
}
