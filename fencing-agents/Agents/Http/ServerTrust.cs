using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Fencing.Http;

/// <summary>
/// Whose certificate is good enough to be told a secret: one of those with these fingerprints; or one for the server's name that an authority has issued, which is the file's or, without
/// one, the system's.
/// </summary>
/// <param name="Fingerprints">SHA-256 of each good certificate, in upper-case hexadecimal digits; empty for none.</param>
/// <param name="AuthorityFile">A file with the authorities' certificates in PEM; null for none. Read anew for each action, because authorities are renewed.</param>
internal sealed record ServerTrust(IReadOnlyList<string> Fingerprints, string? AuthorityFile)
{
    /// <summary>Reads the parameters <c>fingerprint</c> and <c>caFile</c>.</summary>
    /// <exception cref="FenceConfigurationException">A fingerprint is none, the file's path is relative, or both are set.</exception>
    public static ServerTrust From(FenceParameterReader read)
    {
        var pins = read.Optional("fingerprint", "");
        var file = read.Optional("caFile", "");
        if (pins.Length > 0 && file.Length > 0)
        {
            throw read.Wrong("fingerprint", "is set together with caFile. Remove one: a pinned certificate needs no CA.");
        }

        if (file.Length > 0 && !Path.IsPathRooted(file))
        {
            throw read.Wrong("caFile", $"is '{file}'. Write an absolute path.");
        }

        return new ServerTrust([.. pins.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(pin => Digits(read, pin))], file.Length == 0 ? null : file);
    }

    /// <summary>Tries whether the authorities' file can be used.</summary>
    /// <exception cref="FenceConfigurationException">It can't.</exception>
    public void Check() => Authorities();

    /// <summary>
    /// What the handshake must check. Nothing is fetched from elsewhere meanwhile (no revocation list, no missing intermediate): a fence must not wait for a third party.
    /// </summary>
    /// <param name="name">The name that the certificate must carry.</param>
    /// <param name="complain">Is told why a certificate was refused.</param>
    /// <exception cref="FenceConfigurationException">The authorities' file cannot be read.</exception>
    public SslClientAuthenticationOptions Handshake(string name, Action<string> complain)
    {
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (Authorities() is { } authorities)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
        }

        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) => IsGood(name, certificate, chain, errors, complain),
        };
    }

    private static string Digits(FenceParameterReader read, string pin)
    {
        var digits = new string([.. pin.Where(each => each is not (':' or ' ' or '-'))]).ToUpperInvariant();
        return digits.Length == 2 * SHA256.HashSizeInBytes && digits.All(char.IsAsciiHexDigit)
            ? digits
            : throw read.Wrong("fingerprint", $"is '{pin.Trim()}'. Write the SHA-256 of the certificate, 64 hexadecimal digits (openssl x509 -noout -fingerprint -sha256).");
    }

    private X509Certificate2Collection? Authorities()
    {
        if (AuthorityFile is null)
        {
            return null;
        }

        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPem(BoundedFile.ReadText(AuthorityFile, FileLimit.Certificate));
            return found.Count > 0 ? found : throw new CryptographicException("It holds no certificate.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or NotSupportedException)
        {
            throw new FenceConfigurationException($"The CA file {AuthorityFile} cannot be read: {error.Message} Put the PEM certificates of the server's CA there, or correct 'caFile'.");
        }
    }

    private bool IsGood(string name, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, Action<string> complain)
    {
        if (certificate is null)
        {
            complain("it presented no certificate");
            return false;
        }

        var seen = certificate.GetCertHashString(HashAlgorithmName.SHA256);
        if (Fingerprints.Count > 0)
        {
            // The very certificate: its name, age and issuer tell nothing more.
            if (Fingerprints.Contains(seen, StringComparer.Ordinal))
            {
                return true;
            }

            complain($"its certificate has the SHA-256 {seen}, which is not the pinned one");
            return false;
        }

        // The handler compares the name with the address whatever it is told: a name of its own is compared here.
        errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        if (certificate is not X509Certificate2 known || !known.MatchesHostname(name))
        {
            errors |= SslPolicyErrors.RemoteCertificateNameMismatch;
        }

        if (errors == SslPolicyErrors.None)
        {
            return true;
        }

        List<string> reasons = [];
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            reasons.Add($"it is not issued for {name}");
        }

        reasons.AddRange((chain?.ChainStatus ?? []).Select(status => Word(status.Status)).Distinct());
        complain($"its certificate (SHA-256 {seen}) is not trusted: {string.Join(", ", reasons)}");
        return false;
    }

    private static string Word(X509ChainStatusFlags status) => status switch
    {
        X509ChainStatusFlags.NotTimeValid => "it has expired or is not valid yet",
        X509ChainStatusFlags.UntrustedRoot => "its issuer is not trusted (self-signed?)",
        X509ChainStatusFlags.PartialChain => "it was signed by an unknown CA",
        _ => status.ToString(),
    };
}
