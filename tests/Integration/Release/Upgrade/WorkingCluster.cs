using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Nodes linked by TLS, each with lockd and a workload that increments shared counters through both managers.</summary>
internal sealed class WorkingCluster : IAsyncDisposable
{
    private const int GrantsPerCheck = 10;

    private static readonly string[] s_managers = ["in-process", "user-space"];

    private readonly TemporaryFolder _folder = new();

    public WorkingCluster(int nodeCount, ProgramSet programs) =>
        Nodes = [.. Enumerable.Range(1, nodeCount).Select(id => new Node(id, _folder.Path, programs))];

    public IReadOnlyList<Node> Nodes { get; }

    private string SharedFolder => _folder["shared"];

    public async Task StartAsync()
    {
        Directory.CreateDirectory(SharedFolder);
        await Nodes[0].Programs.CtlAsync("pki", "init", "--cluster-id", Node.ClusterName, "--out", _folder["ca"]);
        foreach (Node node in Nodes)
        {
            await node.Programs.CtlAsync("pki", "issue", node.Name, "--ca", _folder["ca"], "--out", $"{node.Folder}/pki");
            node.Configure(Nodes, peerTls: $"{{ ca: pki/ca.crt, certificate: pki/{node.Name}.crt, key: pki/{node.Name}.key }}");
        }

        await Task.WhenAll(Nodes.Select(node => node.StartDaemonAsync()));
        await Task.WhenAll(Nodes.Select(node => node.StartLockdAsync()));
        await Task.WhenAll(Nodes.Select(StartWorkloadAsync));
        await AssertGrantsAsync("after the start");
    }

    /// <summary>Stops a node's programs in the order that the package uses, and starts the given ones in their place.</summary>
    public async Task RestartAsync(Node node, ProgramSet programs)
    {
        await node.StopWorkloadAsync();
        await node.Lockd!.StopAsync();
        await node.Daemon!.StopAsync();
        await AssertGrantsAsync($"while {node.Name} is away", [.. Nodes.Except([node])]);
        node.Programs = programs;
        await node.StartDaemonAsync();
        await node.StartLockdAsync();
        await StartWorkloadAsync(node);
        await AssertGrantsAsync($"after the restart of {node.Name}");
    }

    /// <summary>Restarts something on a node, and checks that no lock that a workload holds throughout has passed on.</summary>
    public async Task KeepLocksAsync(Node node, Func<Task> restart)
    {
        await restart();
        await AssertGrantsAsync($"after a restart on {node.Name}");
        Assert.DoesNotContain(
            Nodes.SelectMany(each => File.ReadLines(each.Journal)), line => line.StartsWith("T ", StringComparison.Ordinal));
    }

    /// <summary>Stops the workloads, then checks the events and the counters of the whole run.</summary>
    public async Task StopAndAuditAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StopWorkloadAsync()));
        CounterAudit audit = CounterAudit.Run(SharedFolder, Nodes.Select(node => node.Journal));
        Promise.Kept(audit is { Exact: true, TokensIncreasing: true, InDoubt: 0 }, string.Join('\n', audit.Problems));
        Assert.Equal(s_managers, audit.Operations.Keys.Order(StringComparer.Ordinal));

        List<string> types = [];
        JsonElement page = await Nodes[0].GetAsync("/v1/events?after=0&limit=500&consistency=linearizable");
        for (; page.Items("events").Length > 0; page = await Nodes[0].GetAsync($"/v1/events?after={page.Text("next")}"))
        {
            types.AddRange(page.Items("events").Select(each => each.Text("type")));
        }

        Assert.Contains("cluster.node-up", types);
        Assert.DoesNotContain(types, type => type is "cluster.node-down" or "cluster.fence-opened" or "cluster.node-fenced");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Node node in Nodes)
        {
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    private static int Confirmed(Node node, string manager) =>
        File.ReadLines(node.Journal).Count(line => line.StartsWith($"C {manager}.", StringComparison.Ordinal));

    private Task StartWorkloadAsync(Node node) => node.StartWorkloadAsync(Nodes.Count, SharedFolder);

    /// <summary>Waits until the nodes share both lock spaces, and each has been granted further locks by each manager.</summary>
    private async Task AssertGrantsAsync(string when, IReadOnlyList<Node>? nodes = null)
    {
        nodes ??= Nodes;
        foreach (string space in (string[])[LocalCluster.InProcessSpace, LocalCluster.UserSpaceSpace])
        {
            await nodes[0].UntilAsync($"/v1/groups/{space}/members", $"{nodes.Count} members in {space} {when}", group =>
                group.Items("members").Length == nodes.Count);
        }

        var before = nodes.SelectMany(node => s_managers.Select(manager => (node, manager, Confirmed(node, manager)))).ToArray();
        foreach ((Node node, string manager, int count) in before)
        {
            await Eventually.Holds(
                () =>
                {
                    node.Workload!.AssertRunning();
                    return Confirmed(node, manager) >= count + GrantsPerCheck;
                },
                $"the {manager} manager to grant locks on {node.Name} {when}",
                () => string.Concat(Nodes.Select(each => each.Tails)));
        }
    }
}
