using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests;

/// <summary>The certificate of a client of lockd opens nothing else, even if the cluster's own CA has signed it.</summary>
public sealed class LockCertificateTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;
    private readonly string _authority;

    public LockCertificateTests() => _authority = CertificateFolder.CreateAuthority(_folder.Path, "c", 1, _now);

    [Theory]
    [InlineData("lock", null)]
    [InlineData("viewer", ApiRole.Viewer)]
    public void It_has_no_role_in_the_API(string role, ApiRole? expected)
    {
        string file = CertificateFolder.IssueUser(_folder.Path, _folder["out"], "app", role, 1, _now);
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificateFromFile(file);

        Assert.Equal(expected, new ClientAuthorities("c", _authority).Find(certificate)?.Role);
    }

    [Fact]
    public void It_proves_no_node_to_a_peer_or_in_a_join()
    {
        string file = CertificateFolder.IssueUser(_folder.Path, _folder["out"], "n1", "lock", 1, _now);
        string key = Path.ChangeExtension(file, ".key");
        byte[] signature = NodeKey.Sign(File.ReadAllText(key), "join");
        PeerName node = new("c", "n1");

        string? join = NodeKey.Refusal(File.ReadAllText(file), File.ReadAllText(_authority), node, "join", signature, _now);
        var link = Assert.Throws<CertificateException>(() => PeerCredentials.Load(new PeerTlsFiles(_authority, file, key), node));

        Assert.All([join, link.Message], refusal => Assert.Contains("names no node", refusal, StringComparison.Ordinal));
    }

    public void Dispose() => _folder.Dispose();
}
