using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Certificates as BMCs have them.</summary>
public static class SimulatorCertificate
{
    /// <summary>A certificate signed by itself.</summary>
    /// <param name="name">Whom it is made out to: a host name or an IP address.</param>
    /// <param name="ended">How long ago it ended; null for one that is valid.</param>
    public static X509Certificate2 SelfSigned(string name, TimeSpan? ended = null) => Make(name, ended, issuer: null);

    /// <summary>A self-signed certificate with an RSA key, as old firmware has.</summary>
    public static X509Certificate2 SelfSignedRsa(string name)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var own = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-20), DateTimeOffset.UtcNow.AddDays(20));
        return Usable(own);
    }

    /// <summary>A CA.</summary>
    public static X509Certificate2 Authority(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(30));
    }

    /// <summary>A certificate signed by a CA.</summary>
    public static X509Certificate2 Signed(string name, X509Certificate2 issuer, TimeSpan? ended = null) => Make(name, ended, issuer);

    private static X509Certificate2 Make(string name, TimeSpan? ended, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(name, out var address))
        {
            names.AddIpAddress(address);
        }
        else
        {
            names.AddDnsName(name);
        }

        request.CertificateExtensions.Add(names.Build());
        var end = DateTimeOffset.UtcNow - (ended ?? TimeSpan.FromDays(-20));
        var begin = DateTimeOffset.UtcNow.AddDays(-20);
        if (issuer is null)
        {
            using var own = request.CreateSelfSigned(begin, end);
            return Usable(own);
        }

        using var bare = request.Create(issuer, begin, end, RandomNumberGenerator.GetBytes(8));
        using var signed = bare.CopyWithPrivateKey(key);
        return Usable(signed);
    }

    // A key that was just made is bound to this object: servers want one from a file.
    private static X509Certificate2 Usable(X509Certificate2 certificate) =>
        X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
}
