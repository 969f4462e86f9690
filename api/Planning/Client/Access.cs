using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Api.Cli.Http;

/// <summary>How this program shows who it is, and whom it believes.</summary>
/// <param name="Token">The access token; null for none.</param>
/// <param name="Certificate">A certificate with its key, shown to daemons over TLS; null for none.</param>
/// <param name="Authorities">The CAs that a daemon's certificate may come from; null for the system's.</param>
internal sealed record Access(string? Token, X509Certificate2? Certificate, X509Certificate2Collection? Authorities)
{
    public const string TokenVariable = "CLUSTER_TOKEN";
    public const string TokenFileVariable = "CLUSTER_TOKEN_FILE";
    public const string CertificateVariable = "CLUSTER_CERT";
    public const string AuthorityVariable = "CLUSTER_CA";

    /// <param name="tokenFile">A file with the token on its first line.</param>
    /// <param name="certificateFile">A certificate in PEM; its key lies beside it with the extension <c>.key</c>.</param>
    /// <param name="authorityFile">A file with certificates in PEM.</param>
    /// <param name="environment">Reads a variable.</param>
    /// <exception cref="CliException">A file can't be read.</exception>
    public static Access Find(string? tokenFile, string? certificateFile, string? authorityFile, Func<string, string?> environment)
    {
        tokenFile ??= NotEmpty(environment(TokenFileVariable));
        certificateFile ??= NotEmpty(environment(CertificateVariable));
        authorityFile ??= NotEmpty(environment(AuthorityVariable));
        string? token = tokenFile is null ? NotEmpty(environment(TokenVariable)) : Read(tokenFile, "--token-file").Split('\n')[0].Trim();
        return new Access(token, certificateFile is null ? null : Own(certificateFile), authorityFile is null ? null : Certificates(authorityFile));
    }

    /// <summary>How a daemon's certificate is checked: with CAs of one's own, by these alone.</summary>
    public SslClientAuthenticationOptions Tls()
    {
        var options = new SslClientAuthenticationOptions();
        if (Certificate is not null)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(Certificate, additionalCertificates: null, offline: true);
        }

        if (Authorities is not null)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(Authorities);
        }

        return options;
    }

    private static string? NotEmpty(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private static X509Certificate2 Own(string file)
    {
        string key = Path.ChangeExtension(file, ".key");
        try
        {
            return X509Certificate2.CreateFromPem(Read(file, "--cert"), Read(key, "--cert"));
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{file} and {key} are not a PEM certificate and its key: {error.Message} Create them with 'clusterctl pki user'.");
        }
    }

    private static X509Certificate2Collection Certificates(string file)
    {
        X509Certificate2Collection found = [];
        string text = Read(file, "--cacert");
        try
        {
            found.ImportFromPem(text);
        }
        catch (CryptographicException)
        {
            // Told below.
        }

        return found.Count > 0 ? found : throw new CliException(ExitCode.Usage, $"{file} contains no PEM certificate. Pass the cluster's ca.crt with --cacert.");
    }

    private static string Read(string file, string option)
    {
        try
        {
            return BoundedFile.ReadText(file, FileLimit.Argument);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"{file} can't be read: {error.Message} Name a readable file with {option}.");
        }
    }
}
