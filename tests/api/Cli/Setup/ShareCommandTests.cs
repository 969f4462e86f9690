using System.Net;
using System.Net.Sockets;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Tests.Support;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

/// <summary>A real daemon is the only member. The new node is never started, and its BMC never answers.</summary>
[Tier(Tier.Default)]
public sealed class ShareCommandTests : IDisposable
{
    private readonly SetupBench _bench = new();
    private readonly UdpClient _bmc = new(new IPEndPoint(IPAddress.Loopback, 0));

    public void Dispose()
    {
        _bmc.Dispose();
        _bench.Dispose();
    }

    [Fact]
    public async Task A_node_is_admitted_once_and_a_refused_request_changes_nothing()
    {
        // The API's ports count up from the last, and so meet no other.
        int[] ports = [.. Enumerable.Range(0, 4).Select(_ => FreePorts.Take()).Order()];
        (string own, string first, string second) = ($"127.0.0.1:{ports[0]}", $"127.0.0.1:{ports[1]}", $"127.0.0.1:{ports[2]}");
        Succeeded(await _bench.InitAsync("prod", "-f", _bench.Write("c.yaml", $$"""
            cluster: prod
            nodes: [{ name: n1, address: "{{own}}" }]
            api: { port: {{ports[3]}} }
            settings: { timing: { profile: wan, tolerance: 60s } }
            """)));
        Succeeded(await _bench.InitAsync("other", "prod", $"n1={own}"));
        Succeeded(await _bench.InstallAsync("prod/n1.share", "n1"));
        using ClusterdProcess daemon = ClusterdProcess.Start("--config", _bench["n1/etc/cluster/clusterd.yaml"]);
        await daemon.ReadyAsync();
        using ApiClient api = NodePlaces.Connect(_bench["n1/run/cluster/api.sock"]);
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        var wait = new ClusterWait(api, Eventually.Deadline, TextWriter.Null);
        await wait.ForQuorumAsync(cancellation);
        await wait.ForJoinAsync("n1", cancellation);
        string[] bmc = ["--ipmi", $"{_bmc.Client.LocalEndPoint}"];
        string[] ipmi = [.. bmc, "--ipmi-user", "fencer", "--ipmi-password-file", _bench.Write("password", Password)];
        string[] files = _bench.Picture("n1/etc");

        Failed(await ShareAsync([$"n2={first}"], "other/ca"), 1, "does not trust the CA");
        Failed(await ShareAsync([$"n2={own}"]), 1, "n1 has that address");
        Failed(await ShareAsync(["n2=127.0.1"]), 2, "is not an address");
        Failed(await ShareAsync([$"n2={first}", .. bmc]), 2, "--ipmi-user");
        Failed(await ShareAsync([$"n2={first}", .. ipmi, "--ipmi-param", "privilege=king"]), 1, "privilege");
        Failed(await ShareAsync(["n1"]), 1, "already node 1");
        Failed(await ShareAsync(["n1", "--replace", "--yes", .. ipmi]), 1, "it is up");
        Failed(await ShareAsync(["n2", "--replace"]), 1, "no such node");
        Assert.Equal("1=n1", await ContentsAsync());
        Assert.Equal(files, _bench.Picture("n1/etc"));

        Succeeded(await ShareAsync([$"n2={first}", .. ipmi]));
        string share = _bench.Share("prod/n2.share").ToJson();
        Succeeded(await ShareAsync([$"n2={first}", .. ipmi, "--label", "rack=b7"]));
        Assert.Equal(share, _bench.Share("prod/n2.share").ToJson());
        Assert.Equal("1=n1 2=n2b7 bmc-n2", await ContentsAsync());
        Assert.Equal(PrivateFiles.OwnerOnly, File.GetUnixFileMode(_bench["prod/n2.share"]));

        Failed(await ShareAsync([$"n2={second}", "--replace"]), 2, "--yes");
        ProcessResult replaced = await ShareAsync([$"n2={second}", "--replace", "--yes"]);
        Succeeded(replaced);
        Assert.Contains("bmc-n2 is unchanged", replaced.Error, StringComparison.Ordinal);
        Succeeded(await ShareAsync([$"n2={second}", "--replace", "--yes"]));
        Assert.Equal("1=n1 3=n2b7 bmc-n2", await ContentsAsync());
        _bench.Daemon = RealDaemon;
        Succeeded(await _bench.InstallAsync("prod/n2.share", "n2"));
        Assert.Equal(Password, File.ReadAllText(_bench["n2/etc/cluster/secrets/ipmi-n2"]));
        CliException late = await Assert.ThrowsAsync<CliException>(
            () => new ClusterWait(api, TimeSpan.Zero, TextWriter.Null).ForJoinAsync("n2", cancellation));
        Assert.Matches("n2 has not joined", late.Message);

        async Task<string> ContentsAsync()
        {
            ClusterFencing now = await ClusterFencing.ReadAsync(api, "ada", cancellation);
            IEnumerable<string> nodes = now.Nodes.Select(node => $"{node.Id}={node.Name}{string.Concat(node.Labels.Values)}");
            return string.Join(' ', nodes.Concat(now.Layout.Devices.Keys));
        }
    }

    private Task<ProcessResult> ShareAsync(string[] arguments, string authority = "prod/ca") =>
        _bench.RunAsync(["share", .. arguments, "--ca", _bench[authority], "--root", _bench["n1"], "--who", "ada"]);
}
