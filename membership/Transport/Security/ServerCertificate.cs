using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>An HTTPS server's certificate, which <see cref="FilesInUse{T}"/> reloads. The server judges its clients.</summary>
/// <param name="certificate">The PEM file of the certificate and its chain.</param>
/// <param name="key">The PEM file of its key.</param>
/// <param name="authorities">The PEM file of the clients' CAs, if they are reloaded together with the certificate.</param>
/// <exception cref="CertificateException">The files can't be used.</exception>
public sealed class ServerCertificate(string certificate, string key, string? authorities = null)
{
    private readonly FilesInUse<Loaded> _files =
        new(authorities is null ? [certificate, key] : [authorities, certificate, key], Parse, key);

    /// <summary>When the current certificate expires, or one that is sent with it.</summary>
    public DateTimeOffset NotAfter => _files.Current.NotAfter;

    /// <summary>The clients' current CAs; empty without their file.</summary>
    public X509Certificate2Collection Authorities => _files.Current.Authorities;

    /// <summary>Reports why changed files can't be used. The previous ones stay in use.</summary>
    public void ReportUnusableTo(Action<string> report) => _files.Changed = problem =>
    {
        if (problem is not null)
        {
            report(problem);
        }
    };

    /// <summary>The handshake of a new connection. It asks for the client's certificate, and passes it to the callback.</summary>
    public SslServerAuthenticationOptions Handshake(SslApplicationProtocol http, RemoteCertificateValidationCallback admits) =>
        new()
        {
            ServerCertificateContext = _files.Current.Own,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (sender, shown, chain, errors) =>
            {
                SentChains.Keep(shown as X509Certificate2, chain);
                return admits(sender, shown, chain, errors);
            },

            // The handshake builds a chain of its own, and would fetch whatever a stranger's certificate names as its issuer.
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
            },
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            ApplicationProtocols = [http],
            AllowRenegotiation = false,
        };

    private static Loaded Parse(IReadOnlyList<string> texts)
    {
        bool hasAuthorities = texts.Count == 3;
        X509Certificate2Collection trusted = [];
        X509Certificate2Collection chain = [];
        trusted.ImportFromPem(hasAuthorities ? texts[0] : "");
        X509Certificate2 own = X509Certificate2.CreateFromPem(texts[^2], texts[^1]);
        chain.ImportFromPem(texts[^2]);
        return hasAuthorities && trusted.Count == 0
            ? throw new CertificateException("the CA's file holds no certificate in PEM")
            : new Loaded(trusted, SslStreamCertificateContext.Create(own, chain, offline: true));
    }

    private sealed record Loaded(X509Certificate2Collection Authorities, SslStreamCertificateContext Own)
    {
        public DateTimeOffset NotAfter { get; } =
            Own.IntermediateCertificates.Append(Own.TargetCertificate).Min(each => each.NotAfter);
    }
}
