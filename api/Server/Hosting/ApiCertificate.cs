using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Server.Configuration;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Hosting;

/// <summary>The certificate that the API shows, read again when its files have changed: new connections get the new one.</summary>
internal sealed partial class ApiCertificate
{
    private readonly ApiTlsFiles _files;
    private readonly FilesInUse<SslStreamCertificateContext> _context;

    private ApiCertificate(ApiTlsFiles files)
    {
        _files = files;
        _context = new FilesInUse<SslStreamCertificateContext>([files.Certificate, files.Key], static texts => Parse(texts[0], texts[1]), files.Key);
    }

    /// <summary>When it expires.</summary>
    public DateTimeOffset NotAfter => _context.Current.TargetCertificate.NotAfter;

    /// <exception cref="ConfigurationException">The files can't be used.</exception>
    public static ApiCertificate Load(ApiTlsFiles files)
    {
        try
        {
            return new ApiCertificate(files);
        }
        catch (CertificateException error)
        {
            throw new ConfigurationException(
                $"api.tls: {files.Certificate} and {files.Key} can't be used: {error.Message.TrimEnd('.')}. They must be a certificate and its key in PEM, as created by 'clusterctl pki issue'.");
        }
    }

    /// <summary>Where it is told that changed files can't be used.</summary>
    public void ReportTo(ILogger log) => _context.Changed = trouble =>
    {
        if (trouble is not null)
        {
            LogUnusable(log, $"{_files.Certificate} and {_files.Key} can't be used: {trouble}");
        }
    };

    /// <summary>How a connection that comes now is secured.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "Who calls is decided for each request, where the refusal can be told in words")]
    public SslServerAuthenticationOptions Options() => new()
    {
        // Asked for, not demanded: those who show none may have a token.
        ClientCertificateRequired = _files.Clients is not null,
        RemoteCertificateValidationCallback = static (_, _, _, _) => true,

        // The handshake builds a chain all the same, and would fetch whatever a stranger's certificate names as its issuer, holding a thread meanwhile.
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        },
        ServerCertificateContext = _context.Current,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        ApplicationProtocols = [SslApplicationProtocol.Http11],
        AllowRenegotiation = false,
    };

    private static SslStreamCertificateContext Parse(string certificate, string key)
    {
        var own = X509Certificate2.CreateFromPem(certificate, key);
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(certificate);
        return SslStreamCertificateContext.Create(own, chain, offline: true);
    }

    [LoggerMessage(5821, LogLevel.Warning, "The API keeps its previous certificate: {Trouble}")]
    private static partial void LogUnusable(ILogger logger, string trouble);
}
