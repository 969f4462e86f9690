using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Tests;

public sealed class NodesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("nodes").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Nodes_are_listed_shown_added_changed_and_removed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Contains("admitted: node 4 n4: learner; 10.0.0.4:7101; rack=b7", await OutAsync(
            api, "nodes", "add", "n4", "--address", "10.0.0.4:7101", "--label", "rack=b7", "--who", "Ada"), StringComparison.OrdinalIgnoreCase);
        string list = await OutAsync(api, "nodes");
        Assert.Contains("rack=b7", list, StringComparison.Ordinal);
        Assert.Contains("voter", list, StringComparison.Ordinal);
        Assert.Contains("3 votes", await OutAsync(api, "nodes", "set", "n4", "--votes", "3", "--no-labels", "--who", "Ada"), StringComparison.Ordinal);
        string version = api.Cluster.Nodes[3].Version;
        Assert.Contains(version, await OutAsync(api, "nodes", "show", "n4"), StringComparison.Ordinal);
        Assert.Contains("2 votes", await OutAsync(api, "nodes", "set", "n4", "--votes", "2", "--based-on", version, "--who", "Ada"), StringComparison.Ordinal);
        Assert.Contains("arbiter", await OutAsync(api, "nodes", "set", "n4", "--arbiter", "true", "--who", "Ada"), StringComparison.Ordinal);
        Assert.DoesNotContain("arbiter", await OutAsync(api, "nodes", "set", "n4", "--arbiter", "false", "--who", "Ada"), StringComparison.Ordinal);
        var late = new Terminal(api.Address.ToString());
        Assert.Equal(1, await late.RunAsync("nodes", "set", "n4", "--votes", "5", "--based-on", version, "--who", "Ada"));
        Assert.Contains("Another change came first", late.Error, StringComparison.Ordinal);
        string shown = await OutAsync(api, "nodes", "show", "n4");
        Assert.Contains("only an operator's confirmation", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("rack", shown, StringComparison.Ordinal);
        Assert.Contains("is removed", await OutAsync(api, "nodes", "remove", "n4", "--yes", "--who", "Ada"), StringComparison.Ordinal);
        Assert.Equal(1, await new Terminal(api.Address.ToString()).RunAsync("nodes", "show", "n4"));
    }

    [Theory]
    [InlineData("remove")]
    [InlineData("replace")]
    public async Task What_can_not_be_taken_back_must_be_typed(string verb)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(2, await new Terminal(api.Address.ToString()).RunAsync("nodes", verb, "n3", "--who", "Ada"));
        var person = new Terminal(api.Address.ToString()) { Interactive = true, Input = "n2\n" };
        Assert.Equal(2, await person.RunAsync("nodes", verb, "n3", "--who", "Ada"));
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task A_replacement_gets_the_name_and_what_was_kept_under_a_new_number()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Fenced, Votes = 2, Addresses = ["10.0.0.3:7101"], Labels = new Dictionary<string, string> { ["a"] = "b" } };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        cluster.Nodes.Add(FakeCluster.Node(4, "n4", NodeState.Up));
        Assert.Contains("node 5 n3: learner, 2 votes; 10.0.0.3:7101; a=b", await OutAsync(api, "nodes", "replace", "n3", "--yes", "--who", "Ada"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_node_is_removed_for_a_successor_without_a_good_address()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(2, await new Terminal(api.Address.ToString()).RunAsync("nodes", "replace", "n3", "--address", "10.0.0.3", "--yes", "--who", "Ada"));
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task Somebody_must_be_named_who_changes_something()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(2, await terminal.RunAsync("drain", "n2"));
        Assert.Contains("--who", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, await terminal.RunAsync("drain", "n2", "--who", "Ada"));
        Assert.True(api.Cluster.Nodes[1].Draining);
        Assert.Equal(0, await terminal.RunAsync("drain", "n2", "--end", "--who", "Ada"));
        Assert.False(api.Cluster.Nodes[1].Draining);
        Assert.Equal(0, await terminal.RunAsync("maintenance", "n2", "--who", "Ada"));
        Assert.True(api.Cluster.Nodes[1].Maintenance);
        Assert.Equal(1, await terminal.RunAsync("leave", "n2", "--who", "Ada"));
        Assert.Equal(0, await terminal.RunAsync("leave", "n1", "--who", "Ada"));
    }

    [Fact]
    public async Task The_maintenance_of_a_silent_node_succeeds_with_a_warning()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { Suspect = new(DateTime.UtcNow, "tolerance") };
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("maintenance", "n2", "--who", "Ada"));
        Assert.True(api.Cluster.Nodes[1].Maintenance);
        Assert.Contains("warning: n2 has not confirmed", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_for_a_drain_tells_who_is_still_there_and_what_for()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups.Add(new GroupDocument
        {
            Name = "locks",
            Url = "/v1/groups/locks",
            State = GroupState.Ready,
            Generation = 1,
            RequiredEvidence = Evidence.ObservedOff,
            Members = [new GroupMemberDocument(7, 0, "n2", 12, "x", 1)],
            Departed = [],
            WaitsFor = [],
        });
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("drain", "n2", "--who", "Ada", "--wait", "--timeout", "3"));
        Assert.Contains("still in locks", terminal.Error, StringComparison.Ordinal);
        Assert.Contains("locks: a member that does not answer", terminal.Error, StringComparison.Ordinal);
        api.Cluster.OnInspect = (_, _) => LockAnswers.Member(staysFor: "process 4711 (locks: 2)");
        Assert.Equal(1, await terminal.RunAsync("drain", "n2", "--who", "Ada", "--wait", "--timeout", "3"));
        Assert.Contains("for process 4711 (locks: 2)", terminal.Error, StringComparison.Ordinal);
        await terminal.RunAsync("status");
        Assert.Contains("lock managers still in", terminal.Out.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.Equal(0, await terminal.RunAsync("drain", "n1", "--who", "Ada", "--wait"));
    }

    [Fact]
    public async Task A_token_stands_alone_on_standard_output()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("token", "issue", "--who", "Ada", "--minutes", "5"));
        string token = terminal.Out.Trim();
        Assert.NotNull(SecretToken.TryParse(token));
        Assert.DoesNotContain(token, terminal.Error, StringComparison.Ordinal);
        string list = await OutAsync(api, "token", "list");
        Assert.Contains("0 of 1", list, StringComparison.Ordinal);
        Assert.Contains("is revoked", await OutAsync(api, "token", "revoke", token, "--who", "Ada"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Joining_writes_a_configuration_with_which_the_daemon_starts()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string file = await JoinAsync(api, 0, await TokenFileAsync(api));
        DaemonConfiguration configuration = ConfigurationFile.Load(file);
        Assert.Equal(("test", "n4", 4u, false), (configuration.Cluster, configuration.Self.Name, configuration.Self.Id, configuration.IsFounder));
        Assert.Equal([1u, 2u, 3u, 4u], configuration.Nodes.Select(node => node.Id));
        Assert.Equal("10.0.0.2:7101", configuration.Nodes[1].Addresses[0].ToString());
        Assert.Equal(["10.0.0.4:7101", "[fd00::4]:7101"], configuration.Self.Addresses.Select(address => address.ToString()));
        Assert.Null(configuration.PeerTls);
        Assert.Equal(Path.Combine(_folder, "data \"4\""), configuration.DataDirectory);

        // Never over what is there.
        await JoinAsync(api, 2, Path.Combine(_folder, "token"));
    }

    [Fact]
    public async Task With_secured_links_key_certificate_and_CA_are_written_too()
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(material: new JoinMaterial(ca, Path.ChangeExtension(ca, ".key")));
        string file = await JoinAsync(api, 0, await TokenFileAsync(api));
        DaemonConfiguration configuration = ConfigurationFile.Load(file);
        Assert.NotNull(PeerCredentials.Load(configuration.PeerTls!, new PeerName("test", "n4")));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(configuration.PeerTls!.Key));
    }

    [Fact]
    public async Task The_CA_by_which_the_cluster_is_asked_may_lie_where_the_node_will_look_for_it()
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        string server = CertificateFolder.IssueNode(Path.Combine(_folder, "ca"), Path.Combine(_folder, "n1"), "n1", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(
            material: new JoinMaterial(ca, Path.ChangeExtension(ca, ".key")), tls: new ApiTlsFiles(server, Path.ChangeExtension(server, ".key")));
        string token = Path.Combine(_folder, "token");
        var admin = new Terminal($"unix:{api.SocketPath}");
        Assert.Equal(0, await admin.RunAsync("token", "issue", "--who", "Ada"));
        await File.WriteAllTextAsync(token, admin.Out);
        string own = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "pki")).FullName, "ca.crt");
        File.Copy(ca, own);

        var terminal = new Terminal("unused:");
        Assert.True(await terminal.RunAsync(Arguments(api, "--token", token, "--cacert", own)) == 0, terminal.Error);

        Assert.NotNull(PeerCredentials.Load(ConfigurationFile.Load(Path.Combine(_folder, "n4.yaml")).PeerTls!, new PeerName("test", "n4")));
        Assert.Equal(await File.ReadAllTextAsync(ca), await File.ReadAllTextAsync(own));
    }

    [Theory]
    [InlineData("n4.key", "belong together")]
    [InlineData("ca.crt", "is not the CA that the token names")]
    public async Task What_is_in_the_way_of_the_answer_is_told_before_the_token_is_used(string file, string said)
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        string other = CertificateFolder.CreateAuthority(Path.Combine(_folder, "other"), "test", 100, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(material: new JoinMaterial(ca, Path.ChangeExtension(ca, ".key")));
        string token = await TokenFileAsync(api);
        Directory.CreateDirectory(Path.Combine(_folder, "pki"));
        File.Copy(other, Path.Combine(_folder, "pki", file));
        var terminal = new Terminal("unused:");

        Assert.Equal(2, await terminal.RunAsync(Arguments(api, "--token", token)));

        Assert.Contains(said, terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0u, Assert.Single(api.Cluster.Tokens).Used);
        File.Delete(Path.Combine(_folder, "pki", file));
        await JoinAsync(api, 0, token);
    }

    [Fact]
    public async Task A_place_that_cannot_be_written_is_told_before_the_token_is_used()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal("unused:");
        string[] arguments = Arguments(api, "--token", await TokenFileAsync(api));
        arguments[Array.IndexOf(arguments, "--config-out") + 1] = "/proc/cluster/n4.yaml";

        Assert.Equal(2, await terminal.RunAsync(arguments));

        Assert.Contains("Nothing can be written in /proc", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0u, Assert.Single(api.Cluster.Tokens).Used);
    }

    [Fact]
    public async Task Without_the_CAs_key_the_way_to_a_certificate_is_told()
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(material: new JoinMaterial(ca, null));
        var terminal = new Terminal("unused:");
        Assert.Equal(0, await terminal.RunAsync(Arguments(api, "--token", await TokenFileAsync(api))));
        Assert.Contains("clusterctl pki issue n4", terminal.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_folder, "pki")));
    }

    [Fact]
    public async Task A_certificate_that_was_issued_before_admits_without_a_token()
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        string certificate = CertificateFolder.IssueNode(Path.Combine(_folder, "ca"), Path.Combine(_folder, "mine"), "n4", [], 10, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(material: new JoinMaterial(ca, null));
        var terminal = new Terminal("unused:");
        Assert.True(await terminal.RunAsync(Arguments(api, "--certificate", certificate)) == 0, terminal.Error);
        Assert.Equal(certificate, ConfigurationFile.Load(Path.Combine(_folder, "n4.yaml")).PeerTls!.Certificate);
    }

    [Fact]
    public async Task A_cluster_that_is_not_the_tokens_is_not_joined()
    {
        string ca = CertificateFolder.CreateAuthority(Path.Combine(_folder, "ca"), "test", 100, DateTimeOffset.UtcNow);
        string other = CertificateFolder.CreateAuthority(Path.Combine(_folder, "other"), "test", 100, DateTimeOffset.UtcNow);
        var cluster = new FakeCluster();
        await using ApiFixture real = await ApiFixture.StartAsync(cluster, material: new JoinMaterial(ca, null));
        string token = await TokenFileAsync(real);
        foreach (JoinMaterial material in new[] { new JoinMaterial(other, Path.ChangeExtension(other, ".key")), JoinMaterial.Plain })
        {
            await using ApiFixture impostor = await ApiFixture.StartAsync(cluster, material: material);
            var terminal = new Terminal("unused:");
            Assert.Equal(1, await terminal.RunAsync(Arguments(impostor, "--token", token)));
            Assert.Contains("is not the cluster that was to be joined", terminal.Error, StringComparison.Ordinal);
            Assert.False(File.Exists(Path.Combine(_folder, "n4.yaml")) || Directory.Exists(Path.Combine(_folder, "pki")));
        }
    }

    private string[] Arguments(ApiFixture api, params string[] proof) =>
    [
        "join", "--server", api.Address.ToString(), "--name", "n4", "--address", "10.0.0.4:7101", "--address", "[fd00::4]:7101",
        "--data", Path.Combine(_folder, "data \"4\""), "--config-out", Path.Combine(_folder, "n4.yaml"), "--run-dir", _folder, .. proof,
    ];

    private async Task<string> JoinAsync(ApiFixture api, int code, string token)
    {
        var terminal = new Terminal("unused:");
        Assert.True(await terminal.RunAsync(Arguments(api, "--token", token)) == code, terminal.Error);
        return Path.Combine(_folder, "n4.yaml");
    }

    private async Task<string> TokenFileAsync(ApiFixture api)
    {
        string file = Path.Combine(_folder, "token");
        await File.WriteAllTextAsync(file, await OutAsync(api, "token", "issue", "--who", "Ada"));
        return file;
    }

    private static async Task<string> OutAsync(ApiFixture api, params string[] args)
    {
        var terminal = new Terminal(api.Address.ToString());
        Assert.True(await terminal.RunAsync(args) == 0, terminal.Error);
        return terminal.Out;
    }
}
