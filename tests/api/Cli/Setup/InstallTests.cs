using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Configuration;
using Cluster.Tests.DevCluster;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

public sealed class InstallTests : IAsyncLifetime
{
    private const string Configuration = "m/etc/cluster/clusterd.yaml";

    private readonly SetupBench _bench = new();

    public async ValueTask InitializeAsync() => Succeeded(await _bench.InitAsync("prod", [.. ThreeNodes, .. _bench.Ipmi]));

    public ValueTask DisposeAsync()
    {
        _bench.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_files_get_their_modes_and_a_second_run_changes_only_a_wrong_mode()
    {
        _bench.Write("m/etc/cluster/lockd.env", File.ReadAllText(Path.Combine(RepositoryLayout.Root, "packaging/lockd.env")));
        _bench.Piped = File.ReadAllText(_bench["prod/n1.share"]);

        Succeeded(await _bench.InstallAsync("-", "m"));

        string folder = _bench["m/etc/cluster"];
        Assert.Equal(
            [
                "clusterd.yaml 644", "fencing.yaml 600", "lockd.env 644", "pki 700", "pki/ca.crt 644", "pki/n1.crt 644",
                "pki/n1.key 600", "secrets 700", "secrets/ipmi 600",
            ],
            Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                .Select(path => $"{Path.GetRelativePath(folder, path)} {Convert.ToString((int)File.GetUnixFileMode(path), 8)}"));
        DaemonConfiguration node = ConfigurationFile.Load(_bench[Configuration]);
        Assert.Equal(
            (_bench["m/var/lib/cluster"], _bench["m/run/cluster/members.sock"]), (node.DataDirectory, node.MemberSocket));

        _bench.Write("m/var/lib/cluster/identity", "cluster=prod\nnode=1\n");
        string[] before = _bench.Picture("m");
        Assert.Contains("already installed", (await _bench.InstallAsync("prod/n1.share", "m")).Output, StringComparison.Ordinal);
        Assert.Equal(before, _bench.Picture("m"));

        File.SetUnixFileMode(_bench["m/etc/cluster/secrets/ipmi"], PrivateFiles.OwnerOnly | UnixFileMode.OtherRead);
        ProcessResult again = await _bench.InstallAsync("prod/n1.share", "m", "--json");
        Assert.Contains("\"written\":[\"secrets/ipmi\"]", again.Output, StringComparison.Ordinal);
        Assert.Equal(PrivateFiles.OwnerOnly, File.GetUnixFileMode(_bench["m/etc/cluster/secrets/ipmi"]));
    }

    [Theory]
    [InlineData(Configuration, "cluster: test\nnode: n1", "is for node n1 of cluster test")]
    [InlineData(Configuration, "cluster: prod\nnode: n2", "is for node n2 of cluster prod")]
    [InlineData(Configuration, "cluster: prod\nnode: n1\ndataDirectory: /srv/log", "keeps the node's data in /srv/log")]
    [InlineData(Configuration, "cluster: [", "can't be read")]
    [InlineData("m/var/lib/cluster/identity", "cluster=test\nnode=1\n", "the data of node 1 of cluster test")]
    [InlineData("m/var/lib/cluster/identity", "cluster=prod\nnode=2\n", "the data of node 2 of cluster prod")]
    [InlineData("m/var/lib/cluster/identity", "?", "identity")]
    [InlineData("m/var/lib/cluster/log/1.wal", "", "is not empty")]
    public async Task What_belongs_to_another_cluster_or_node_is_never_replaced(string file, string text, string message)
    {
        _bench.Write(file, text);
        string[] before = _bench.Picture("m");
        Failed(await _bench.InstallAsync("prod/n1.share", "m", "--replace"), 1, message);
        Assert.Equal(before, _bench.Picture("m"));
    }

    [Fact]
    public async Task A_cluster_of_the_same_name_with_another_ca_is_another_cluster()
    {
        Succeeded(await _bench.InstallAsync("prod/n1.share", "m"));
        Succeeded(await _bench.InitAsync("twin", ThreeNodes));
        string[] before = _bench.Picture("m");
        Failed(await _bench.InstallAsync("twin/n1.share", "m", "--replace"), 1, "is from another CA");
        Assert.Equal(before, _bench.Picture("m"));
    }

    [Fact]
    public async Task An_edited_file_is_replaced_only_on_request_and_is_kept()
    {
        Succeeded(await _bench.InstallAsync("prod/n1.share", "m"));
        string original = File.ReadAllText(_bench[Configuration]);
        File.AppendAllText(_bench[Configuration], "logFormat: json\n");
        string[] before = _bench.Picture("m");

        Failed(await _bench.InstallAsync("prod/n1.share", "m"), 1, "--replace");
        Assert.Equal(before, _bench.Picture("m"));
        Succeeded(await _bench.InstallAsync("prod/n1.share", "m", "--replace"));

        Assert.Equal(original, File.ReadAllText(_bench[Configuration]));
        Assert.Equal(original + "logFormat: json\n", File.ReadAllText(_bench["m/etc/cluster/backup-1/clusterd.yaml"]));
    }

    [Fact]
    public async Task An_interrupted_installation_is_completed()
    {
        Succeeded(await _bench.InstallAsync("prod/n1.share", "m"));
        Directory.CreateDirectory(_bench["m/etc/cluster/.installing"]);
        File.Move(_bench[Configuration], _bench["m/etc/cluster/.installing/clusterd.yaml"]);

        Succeeded(await _bench.InstallAsync("prod/n1.share", "m"));

        Assert.True(File.Exists(_bench[Configuration]));
        Assert.Empty(Directory.GetFileSystemEntries(_bench["m/etc/cluster"], ".*"));
    }

    [Fact]
    public async Task Nothing_is_replaced_by_what_the_daemon_refuses()
    {
        Succeeded(await _bench.InstallAsync("prod/n1.share", "m"));
        string[] before = _bench.Picture("m");
        Share share = _bench.Share("prod/n1.share");
        string otherKey = _bench.Share("prod/n2.share").Files["pki/n2.key"];
        _bench.Piped =
            (share with { Files = new Dictionary<string, string>(share.Files) { ["pki/n1.key"] = otherKey } }).ToJson();
        _bench.Daemon = RealDaemon;

        Failed(await _bench.InstallAsync("-", "m", "--replace"), 2, "peerTls");

        Assert.Equal(before, _bench.Picture("m"));
    }

    [Theory]
    [InlineData("\"lockd.env\"", "\"../lockd.env\"", "is not a node's share")]
    [InlineData("\"secrets/ipmi\"", "\"secrets/..\"", "is not a node's share")]
    [InlineData("\"pki/n1.key\"", "\"secrets/key\"", "is not a node's share")]
    [InlineData("\"node\"", "\"nod\"", "is not a node's share")]
    [InlineData("\n}", "", "is not a node's share")]
    [InlineData("\"format\": 1", "\"format\": 3", "newer clusterctl")]
    public async Task A_damaged_share_is_refused(string part, string replacement, string message)
    {
        _bench.Piped = File.ReadAllText(_bench["prod/n1.share"]).Replace(part, replacement, StringComparison.Ordinal);
        Failed(await _bench.InstallAsync("-", "m"), 2, message);
        Assert.False(Directory.Exists(_bench["m"]));
    }

    [Fact]
    public async Task An_endless_input_is_refused() =>
        Failed(await _bench.InstallAsync("/dev/zero", "m"), 2, "longer than the limit");

    [Fact]
    public async Task The_daemon_is_started_before_lockd_and_a_failure_names_the_unit()
    {
        string script = $"#!/bin/sh\necho \"$*\" >> '{_bench["calls"]}'\ntest \"$4\" = clusterd.service\n";
        var services = new Services(_bench.Folder.Script("systemctl", script));

        CliException failure =
            await Assert.ThrowsAsync<CliException>(
                () => services.StartAsync(_bench.Share("prod/n1.share"), CancellationToken.None));

        Assert.Contains("journalctl -u lockd", failure.Message, StringComparison.Ordinal);
        Assert.Equal(
            ["--no-ask-password enable --now clusterd.service", "--no-ask-password enable --now lockd.service"],
            File.ReadAllLines(_bench["calls"]));
    }

    [Fact]
    public async Task A_lockd_that_exits_at_once_is_not_reported_as_started()
    {
        var services = new Services(_bench.Folder.Script("systemctl", "#!/bin/sh\ntest \"$2\" = enable\n"));

        CliException failure =
            await Assert.ThrowsAsync<CliException>(
                () => services.StartAsync(_bench.Share("prod/n1.share"), CancellationToken.None));

        Assert.Contains("lockd did not start", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(255, 3, "ssh to root@n1 failed")]
    [InlineData(127, 1, "Install the package there")]
    [InlineData(1, 1, "from the other side")]
    public async Task Ssh_gets_the_share_on_standard_input_and_its_failures_are_explained(int remote, int code, string message)
    {
        _bench.Folder.Script("ssh", $"""
            #!/bin/sh
            printf '%s\n' "$@" > '{_bench["arguments"]}'
            cat > '{_bench["input"]}'
            echo from the other side >&2
            exit {remote}
            """);

        Failed(await _bench.InstallAsync("prod/n1.share", "m", "--ssh", "root@n1", "--sudo", "--replace"), code, message);

        Assert.Equal(File.ReadAllText(_bench["prod/n1.share"]), File.ReadAllText(_bench["input"]));
        string command = $"sudo -n clusterctl install - '--replace' '--root' '{_bench["m"]}' '--clusterd' '{_bench.Daemon}'";
        Assert.Equal(["--", "root@n1", command], File.ReadAllLines(_bench["arguments"])[^3..]);
    }
}
