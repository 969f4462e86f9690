using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests.Access;

/// <summary>Certificates of a company's CA, with an intermediate CA between.</summary>
public sealed class CertificateChainTests : IDisposable
{
    private static readonly DateTimeOffset s_now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());

    private readonly TemporaryFolder _folder = new();
    private readonly X509Certificate2 _root = Issue("root", null, 1000);
    private readonly X509Certificate2 _issuing;

    public CertificateChainTests()
    {
        _issuing = Issue("issuing", _root, 10);
        using X509Certificate2 node = Issue("n1", _issuing, 300, "cluster://test/n1");
        _folder.Secret("ca.crt", _root.ExportCertificatePem());
        _folder.Secret("n1.crt", $"{node.ExportCertificatePem()}\n{_issuing.ExportCertificatePem()}");
        _folder.Secret("n1.key", node.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    public void Dispose()
    {
        _root.Dispose();
        _issuing.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("cluster://test/admin/ada", 5, "\"name\":\"ada\"")]
    [InlineData("cluster://test/admin/ada", -1, "it expired at")]
    [InlineData("cluster://other/admin/ada", 5, "it is for cluster other")]
    [InlineData("cluster://test/lock/ada", 5, "is none of the API")]
    [InlineData("cluster://test/n2", 5, "it names no user")]
    public async Task A_user_is_known_through_the_chain_that_it_sends_or_gets_the_reason(string name, int days, string answer)
    {
        using X509Certificate2 user = Issue("ada", _issuing, days, name);
        Assert.Contains(answer, await AskAsync(user, _issuing), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_chain_that_a_client_sends_is_not_trusted_by_itself()
    {
        using X509Certificate2 root = Issue("own root", null, 10);
        using X509Certificate2 issuing = Issue("own", root, 10);
        using X509Certificate2 user = Issue("eve", issuing, 5, "cluster://test/admin/eve");

        Assert.Contains("it is not signed by", await AskAsync(user, issuing, root), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_ends_with_the_first_of_its_chain()
    {
        PeerTlsFiles files = new(_folder["ca.crt"], _folder["n1.crt"], _folder["n1.key"]);

        Assert.Equal(s_now.AddDays(10), PeerCredentials.Load(files, new PeerName("test", "n1")).NotAfter);
        Assert.Equal(s_now.AddDays(10), new ServerCertificate(files.Certificate, files.Key).NotAfter);
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, int days, string? uri = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(uri is null, false, 0, true));
        if (uri is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddUri(new Uri(uri));
            names.AddIpAddress(IPAddress.Loopback);
            request.CertificateExtensions.Add(names.Build());
        }

        using X509Certificate2 signed = request.Create(
            issuer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuer?.GetECDsaPrivateKey() ?? key),
            s_now.AddDays(-30),
            s_now.AddDays(days),
            RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>Asks on two connections, because the second could resume the session of the first.</summary>
    private async Task<string> AskAsync(X509Certificate2 user, params X509Certificate2[] sent)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(
            anonymous: null, tls: new ApiTlsFiles(_folder["n1.crt"], _folder["n1.key"], _folder["ca.crt"]));
        using var handler = new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero };
        handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(user, [.. sent], offline: true);
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _root },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        using var http = new HttpClient(handler);
        (await http.GetAsync(new Uri(api.Address, "/v1/me"))).Dispose();
        using HttpResponseMessage response = await http.GetAsync(new Uri(api.Address, "/v1/me"));
        return await response.Content.ReadAsStringAsync();
    }
}
