using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>The bad states whose cause the runtime has to find, on real daemons. These have no fence devices.</summary>
[Tier(Tier.Full)]
public sealed class RealBadStateTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Take(6);
    private readonly Dictionary<int, ClusterdProcess> _daemons = [];

    [Fact]
    public async Task A_cluster_loses_two_of_three_nodes_and_its_last_daemon_restarts()
    {
        await Task.WhenAll(StartAsync(1), StartAsync(2), StartAsync(3));
        await UntilAsync(1, "only devices are missing", seen => seen.Attention is [{ Cause: AttentionCauses.NoFenceDevice }]);
        await Surfaces.AssertAllNameAsync(Endpoint(1), AttentionCauses.NoFenceDevice, "no fence device for n1, n2, n3", 0, 4);

        Kill(2);
        Kill(3);
        await UntilAsync(1, "both links fail", seen => BothRefuse(seen) && seen.Quorum is { Quorate: false, VotesUp: 1 });
        await Surfaces.AssertAllNameAsync(Endpoint(1), AttentionCauses.NoQuorum, "does not hear n2, n3", 4, 4);
        Assert.Matches(@"(?s)last known state, from .*\nn3 +unknown ", await Surfaces.RunAsync(Endpoint(1), 4, "status"));

        Kill(1);
        await StartAsync(1);
        await UntilAsync(1, "both links fail", BothRefuse);
        await Surfaces.AssertAllNameAsync(Endpoint(1), AttentionCauses.ConnectionRefused, "connection refused", 4, 4);
        Assert.DoesNotContain("never joined", await Surfaces.RunAsync(Endpoint(1), 4, "status"), StringComparison.Ordinal);

        static bool BothRefuse(ClusterDocument seen) =>
            seen.Attention.Count(item => item.Cause == AttentionCauses.ConnectionRefused) == 2;
    }

    [Fact]
    public async Task A_peer_is_of_another_cluster_or_engine_or_has_a_wrong_certificate()
    {
        string own = await CertificateAsync("ca", "n1");
        await StartAsync(1, tls: own);
        await AssertRejectedAsync(AttentionCauses.LinkTls, "TLS handshake failed", StartAsync(2));
        string foreign = await CertificateAsync("other", "n2");
        await AssertRejectedAsync(AttentionCauses.LinkTls, "not signed by this cluster's CA", StartAsync(2, tls: foreign));
        await AssertRejectedAsync(
            AttentionCauses.LinkTls, "test/n9, not of", StartAsync(2, name: "n9", tls: await CertificateAsync("ca", "n9")));
        Kill(1);
        await StartAsync(1);
        await AssertRejectedAsync(AttentionCauses.LinkRejected, "this is cluster 'other'", StartAsync(2, cluster: "other"));
        await AssertRejectedAsync(
            AttentionCauses.LinkRejected, "consensus engine", StartAsync(2, extra: "consensus: { engine: dotnext }"));
    }

    public void Dispose()
    {
        foreach (ClusterdProcess daemon in _daemons.Values)
        {
            daemon.Dispose();
        }

        _folder.Dispose();
    }

    private async Task AssertRejectedAsync(string cause, string text, Task second)
    {
        await second;
        await UntilAsync(1, text, seen => seen.Attention.Any(item => item.Problem.Contains(text, StringComparison.Ordinal)));
        await Surfaces.AssertAllNameAsync(Endpoint(1), cause, text, 4, 4);
        Kill(2);
        Directory.Delete(_folder["data2"], recursive: true);
    }

    private async Task<string> CertificateAsync(string authority, string node)
    {
        (string ca, string files) = (_folder[authority], _folder[$"{authority}-{node}"]);
        if (!Directory.Exists(ca))
        {
            await Surfaces.RunAsync(Endpoint(1), 0, "pki", "init", "--cluster-id", "test", "--out", ca);
        }

        await Surfaces.RunAsync(Endpoint(1), 0, "pki", "issue", node, "--host", "127.0.0.1", "--ca", ca, "--out", files);
        return $"{{ ca: {ca}/ca.crt, certificate: {files}/{node}.crt, key: {files}/{node}.key }}";
    }

    private Task StartAsync(int id, string? name = null, string cluster = "test", string tls = "plain", string extra = "")
    {
        string NameOf(int each) => each == id && name is not null ? name : $"n{each}";
        IEnumerable<string> nodes = Enumerable.Range(1, 3)
            .Select(each => $"{{ id: {each}, name: {NameOf(each)}, address: \"127.0.0.1:{_ports[each - 1]}\" }}");
        File.WriteAllText(_folder[$"n{id}.yaml"], $$"""
            cluster: {{cluster}}
            node: {{NameOf(id)}}
            nodes: [{{string.Join(", ", nodes)}}]
            dataDirectory: ./data{{id}}
            peerTls: {{tls}}
            timing: wan
            api: { listen: "127.0.0.1:{{_ports[id + 2]}}", socket: ./n{{id}}.sock }
            members: { socket: ./m{{id}}.sock }
            {{extra}}
            """);
        _daemons[id] = ClusterdProcess.Start("--config", _folder[$"n{id}.yaml"]);
        return _daemons[id].ReadyAsync();
    }

    private void Kill(int id)
    {
        _daemons[id].Dispose();
        _daemons.Remove(id);
    }

    private string Endpoint(int id) => $"unix:{_folder[$"n{id}.sock"]}";

    private async Task UntilAsync(int id, string what, Func<ClusterDocument, bool> fits)
    {
        ClusterDocument? last = null;
        await Eventually.Holds(
            async () => (last = await Surfaces.ReadAsync(Endpoint(id))) is not null && fits(last),
            what,
            () => string.Join('\n', last?.Attention.Select(item => item.Problem) ?? []));
    }
}
