namespace Cluster.Transport.Security;

/// <summary>The TLS handshake of a link failed.</summary>
internal sealed class TlsHandshakeException(string reason, Exception inner)
    : IOException($"the TLS handshake failed: {reason}", inner);
