using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using Cluster.Api.Server.Configuration;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Hosting;

/// <summary>The certificate that the API shows, read again when its files have changed: new connections get the new one.</summary>
internal sealed partial class ApiCertificate
{
    private readonly ApiTlsFiles _files;
    private readonly ServerCertificate _certificate;

    private ApiCertificate(ApiTlsFiles files)
    {
        _files = files;
        _certificate = new ServerCertificate(files.Certificate, files.Key);
    }

    /// <summary>When it expires.</summary>
    public DateTimeOffset NotAfter => _certificate.NotAfter;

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
    public void ReportTo(ILogger log) =>
        _certificate.ReportUnusableTo(why => LogUnusable(log, $"{_files.Certificate} and {_files.Key} can't be used: {why}"));

    /// <summary>How a connection that comes now is secured.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "Who calls is decided for each request, where the refusal can be told in words")]
    public SslServerAuthenticationOptions Options()
    {
        SslServerAuthenticationOptions options =
            _certificate.Handshake(SslApplicationProtocol.Http11, static (_, _, _, _) => true);

        // Asked for, not demanded: those who show none may have a token.
        options.ClientCertificateRequired = _files.Clients is not null;

        // A resumed session does not send its intermediate certificates again.
        options.AllowTlsResume = _files.Clients is null;
        return options;
    }

    [LoggerMessage(5821, LogLevel.Warning, "The API keeps its previous certificate: {Trouble}")]
    private static partial void LogUnusable(ILogger logger, string trouble);
}
