using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>
/// The intermediate certificates that a client has sent, for as long as its connection's certificate lives. Only the handshake
/// sees them, but each request is judged anew. They are trusted no more than the client is.
/// </summary>
internal static class SentChains
{
    /// <summary>Bounds what a stranger's connection can make the server keep.</summary>
    private const int MaxCertificates = 6;

    private static readonly ConditionalWeakTable<X509Certificate2, X509Certificate2Collection> s_sent = [];

    public static void Keep(X509Certificate2? certificate, X509Chain? chain)
    {
        if (certificate is not null && chain?.ChainPolicy.ExtraStore is { Count: > 0 } sent)
        {
            // Copies, because the handshake disposes its own.
            s_sent.AddOrUpdate(
                certificate, [.. sent.Take(MaxCertificates).Select(each => X509CertificateLoader.LoadCertificate(each.RawData))]);
        }
    }

    public static X509Certificate2Collection? Of(X509Certificate2 certificate) =>
        s_sent.TryGetValue(certificate, out X509Certificate2Collection? sent) ? sent : null;
}
