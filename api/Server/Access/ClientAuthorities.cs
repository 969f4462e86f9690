using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Access;

/// <summary>The CAs whose users' certificates count in place of tokens. A changed file counts without a restart.</summary>
internal sealed partial class ClientAuthorities
{
    private readonly FilesInUse<X509Certificate2Collection>? _authorities;
    private readonly string _cluster;

    /// <param name="cluster">The cluster's id, which users' certificates bear.</param>
    /// <param name="file">The CAs' certificates in PEM; null: no user's certificate counts.</param>
    /// <exception cref="ConfigurationException">The file can't be used.</exception>
    public ClientAuthorities(string cluster, string? file)
    {
        _cluster = cluster;
        if (file is null)
        {
            return;
        }

        try
        {
            _authorities = new FilesInUse<X509Certificate2Collection>([file], static texts => Parse(texts[0]));
        }
        catch (CertificateException error)
        {
            throw new ConfigurationException($"api.tls.clients: {file} can't be used: {error.Message.TrimEnd('.')}. Set it to the cluster's ca.crt.");
        }
    }

    /// <summary>Where it is told that a changed file can't be used.</summary>
    public void ReportTo(ILogger log)
    {
        if (_authorities is not null)
        {
            _authorities.Changed = trouble =>
            {
                if (trouble is not null)
                {
                    LogUnusable(log, trouble);
                }
            };
        }
    }

    /// <summary>Whom a certificate proves, and what they may do; null for nobody: it is another CA's, another cluster's, a node's, or its time is over.</summary>
    public (string Name, ApiRole Role)? Find(X509Certificate2? certificate) => Find(certificate, out _);

    /// <summary>The same, with the reason why a certificate that was shown proves nobody.</summary>
    public (string Name, ApiRole Role)? Find(X509Certificate2? certificate, out string? refusal)
    {
        refusal = null;
        if (certificate is null || _authorities is null
            || UserName.Of(certificate, _authorities.Current, DateTimeOffset.UtcNow, out refusal) is not { } user)
        {
            return null;
        }

        if (user.ClusterId == _cluster && Enum.TryParse(user.Role, ignoreCase: true, out ApiRole role) && Enum.IsDefined(role))
        {
            return (user.User, role);
        }

        refusal = user.ClusterId == _cluster ? $"its role '{user.Role}' is none of the API" : $"it is for cluster {user.ClusterId}";
        return null;
    }

    private static X509Certificate2Collection Parse(string pem)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPem(pem);
        return authorities.Count > 0 ? authorities : throw new CertificateException("it contains no PEM certificate");
    }

    [LoggerMessage(5822, LogLevel.Warning, "The changed CA file can't be used; client certificates are verified with the previous CAs: {Trouble}")]
    private static partial void LogUnusable(ILogger logger, string trouble);
}
