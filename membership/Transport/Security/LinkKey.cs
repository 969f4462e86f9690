using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>
/// An ephemeral key with a self-signed certificate, for mutual TLS 1.3 between processes that learn each other's
/// <see cref="Fingerprint"/> over a channel that they trust. Only the fingerprint counts: no CA, name or clock takes part.
/// The key exists only in this process's memory.
/// </summary>
/// <remarks>Never disposed: a handshake may outlast its owner. The finalizers of its handles release it.</remarks>
public sealed class LinkKey
{
    // RFC 5280 section 4.1.2.5: a certificate without an expiration date.
    private static readonly DateTimeOffset s_never = new(9999, 12, 31, 23, 59, 59, TimeSpan.Zero);
    private static readonly Lock s_environment = new();

    private readonly SslStreamCertificateContext _context;

    /// <summary>Generates a key (ECDSA, P-256).</summary>
    public LinkKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=cluster link", key, HashAlgorithmName.SHA256);
        X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, s_never);
        Fingerprint = FingerprintOf(certificate);
        _context = ContextOf(certificate);
    }

    /// <summary>The SHA-256 hash of the certificate, as 64 hexadecimal digits.</summary>
    public string Fingerprint { get; }

    /// <summary>
    /// Makes a dialer's <see cref="LinkOptions.Upgrade"/>: a hello in clear, then TLS with the holder of one key and no other.
    /// The listener needs <see cref="LinkOptions.Key"/>.
    /// </summary>
    /// <param name="identity">The dialer.</param>
    /// <param name="fingerprint">The fingerprint of the listener's key.</param>
    public StreamUpgrade PinnedTo(LinkIdentity identity, string fingerprint) => async (stream, context, cancellation) =>
    {
        var hello = new LinkHello(identity, context.RemoteNode!.Value, LinkPriority.Bulk) { Kind = HelloKind.Tls };
        await hello.SendAsync(new FrameConnection(stream, LinkHello.MaxBytes), cancellation).ConfigureAwait(false);
        return new UpgradedStream(await DialAsync(stream, fingerprint, cancellation).ConfigureAwait(false));
    };

    /// <summary>
    /// Does ahead of a handshake what would delay it: building any chain makes the framework reload the system's CA certificates
    /// once its copy is some minutes old, though they do not count here.
    /// </summary>
    public void PrepareHandshakes()
    {
        using var chain = new X509Chain { ChainPolicy = OfflinePolicy() };
        _ = chain.Build(_context.TargetCertificate);
    }

    /// <summary>Runs the listener's handshake. Any key passes: the caller decides by the fingerprint.</summary>
    /// <exception cref="IOException">The handshake failed.</exception>
    internal async Task<(Stream Stream, string Fingerprint)> AcceptAsync(Stream stream, CancellationToken cancellation)
    {
        string? shown = null;
        var tls = new SslStream(stream);
        var options = new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            ServerCertificateContext = _context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = OfflinePolicy(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                shown = certificate is null ? null : FingerprintOf(certificate);
                return shown is not null;
            },
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        await FinishAsync(tls, tls.AuthenticateAsServerAsync(options, cancellation)).ConfigureAwait(false);
        return (tls, shown!);
    }

    private async Task<SslStream> DialAsync(Stream stream, string fingerprint, CancellationToken cancellation)
    {
        string? shown = null;
        var tls = new SslStream(stream);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            EnabledSslProtocols = SslProtocols.Tls13,
            ClientCertificateContext = _context,
            CertificateChainPolicy = OfflinePolicy(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                shown = certificate is null ? null : FingerprintOf(certificate);
                return shown == fingerprint;
            },
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        try
        {
            await FinishAsync(tls, tls.AuthenticateAsClientAsync(options, cancellation)).ConfigureAwait(false);
        }
        catch (IOException) when (shown is not null && shown != fingerprint)
        {
            throw new LinkRefusedException("refused by this end: another process answers there, without the expected key");
        }

        return tls;
    }

    private static async Task FinishAsync(SslStream tls, Task handshake)
    {
        try
        {
            await handshake.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            if (e is OperationCanceledException)
            {
                throw;
            }

            throw new TlsHandshakeException(Printable.Of(e.GetBaseException().Message), e);
        }
    }

    // The framework looks for certificate stores in the user's home directory, and throws for a user who has none. It keeps the
    // first directory that it finds, so such a process needs a stand-in only once. No store is used or written.
    private static SslStreamCertificateContext ContextOf(X509Certificate2 certificate)
    {
        lock (s_environment)
        {
            try
            {
                return Create();
            }
            catch (InvalidOperationException) when (Environment.GetEnvironmentVariable("HOME") is (null or "") and var home)
            {
                Environment.SetEnvironmentVariable("HOME", "/nonexistent");
                try
                {
                    return Create();
                }
                finally
                {
                    Environment.SetEnvironmentVariable("HOME", home);
                }
            }
        }

        SslStreamCertificateContext Create() => SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    private static string FingerprintOf(X509Certificate certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);

    // SslStream builds a chain before it calls back. The result is ignored, but a stranger's certificate must cause no download.
    private static X509ChainPolicy OfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };
}
