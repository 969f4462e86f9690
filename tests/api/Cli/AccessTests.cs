using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Tests;

/// <summary>An admin on the node issues a token, with which somebody works from elsewhere, over TLS.</summary>
public sealed class AccessTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("access").FullName;

    private string Authority => Path.Combine(_folder, "ca.crt");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_bearer_of_a_token_does_what_its_role_allows_from_elsewhere()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null, tls: Certificate());
        string token = await IssueAsync(api, "operator", "night-shift");
        string[] elsewhere = ["--cacert", Authority, "--token-file", token];

        Assert.Equal(0, await Run(api, [.. elsewhere, "nodes"]));
        Assert.Equal(0, await Run(api, [.. elsewhere, "drain", "n2", "--who", "ada"]));
        Assert.Equal("ada (night-shift)", api.Cluster.Commands[^1].NodeConfigure.Who);

        Terminal denied = new(api.Address.ToString());
        Assert.Equal(1, await denied.RunAsync([.. elsewhere, "settings", "set", "timing.profile=fast", "--who", "ada"]));
        Assert.Contains("requires the role admin", denied.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nobody_in_particular_is_told_how_to_get_a_token_and_strangers_certificates_are_not_believed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null, tls: Certificate());
        Terminal nobody = new(api.Address.ToString());
        Assert.Equal(1, await nobody.RunAsync("--cacert", Authority, "nodes"));
        Assert.Contains("clusterctl token issue --role", nobody.Error, StringComparison.Ordinal);

        string token = await IssueAsync(api, "viewer", "ada");
        Terminal strange = new(api.Address.ToString());
        Assert.Equal(3, await strange.RunAsync("--token-file", token, "nodes"));
        Assert.Contains("ca.crt with --cacert", strange.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_users_certificate_does_for_a_token_and_a_nodes_does_not()
    {
        ApiTlsFiles files = Certificate() with { Clients = Authority };
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null, tls: files);
        string own = Path.Combine(_folder, "bob.crt");
        Assert.Equal(0, await new Terminal("").RunAsync("pki", "user", "bob", "--role", "operator", "--ca", _folder, "--out", _folder));

        Assert.Equal(0, await Run(api, ["--cacert", Authority, "--cert", own, "drain", "n2", "--who", "ada"]));
        Assert.Equal("ada (bob)", api.Cluster.Commands[^1].NodeConfigure.Who);
        Assert.Equal(1, await Run(api, ["--cacert", Authority, "--cert", own, "settings", "set", "timing.profile=fast", "--who", "ada"]));
        Assert.Equal(1, await Run(api, ["--cacert", Authority, "--cert", files.Certificate, "nodes"]));
        Assert.Equal(1, await Run(api, ["--cacert", Authority, "nodes"]));
    }

    [Fact]
    public async Task A_token_is_not_sent_where_others_could_read_it()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string token = await IssueAsync(api, "viewer", "ada");
        Terminal careless = new("http://192.0.2.1:7200");
        Assert.Equal(2, await careless.RunAsync("--token-file", token, "nodes"));
        Assert.Contains("is not encrypted", careless.Error, StringComparison.Ordinal);
    }

    private static Task<int> Run(ApiFixture api, string[] arguments) => new Terminal(api.Address.ToString()).RunAsync(arguments);

    private async Task<string> IssueAsync(ApiFixture api, string role, string name)
    {
        Terminal admin = new($"unix:{api.SocketPath}");
        Assert.Equal(0, await admin.RunAsync("token", "issue", "--role", role, "--name", name, "--who", "ada"));
        Assert.Contains($"for {name} as {role}", admin.Error, StringComparison.Ordinal);
        string file = Path.Combine(_folder, $"{name}.token");
        await File.WriteAllTextAsync(file, admin.Out);
        return file;
    }

    private ApiTlsFiles Certificate()
    {
        CertificateFolder.CreateAuthority(_folder, "test", 10, DateTimeOffset.UtcNow);
        string certificate = CertificateFolder.IssueNode(_folder, _folder, "n1", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        return new ApiTlsFiles(certificate, Path.ChangeExtension(certificate, ".key"));
    }
}
