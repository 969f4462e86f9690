namespace Cluster.Transport.Security;

/// <summary>
/// The refusals that are about TLS. A listener's answer carries text alone, and every release recognizes these by the words in
/// <see cref="Matches"/>, so those words are part of the protocol.
/// </summary>
internal static class TlsRefusalText
{
    public const string PlainConnection =
        "this node's links take TLS only, and this connection is plain: configure peerTls with certificates on every node";

    public const string NoCertificate = "no certificate was presented; configure peerTls with one of this cluster's CA";

    public const string Revoked = "it was revoked; give the node a new one from 'clusterctl pki issue'";

    public static string BadCertificate(string reason) => $"the certificate is not accepted: {reason}";

    public static bool Matches(string refusal) =>
        refusal.Contains(" certificate ", StringComparison.Ordinal) || refusal.Contains(" TLS ", StringComparison.Ordinal);
}
