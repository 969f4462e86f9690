using Cluster.Benchmarks.Locks.Servers;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>The lockds of a cluster, which can be measured, stopped and started, and a session with each.</summary>
internal sealed class LockdRig(LocalCluster cluster) : IAsyncDisposable
{
    private readonly List<Child> _lockds = [];

    public List<LockdClient> Clients { get; } = [];

    public string Folder => cluster.Options.Folder;

    /// <summary>The lockd of the first node.</summary>
    public Child First => _lockds[0];

    /// <summary>Its socket.</summary>
    public string Socket => cluster.Nodes[0].LockdSocket;

    /// <summary>Starts those that don't run, and waits until all are members.</summary>
    public async Task StartAsync()
    {
        foreach (NodeDefinition node in cluster.Nodes.Skip(_lockds.Count))
        {
            _lockds.Add(await Child.StartAsync(node.Lockd("--space", LocalCluster.UserSpaceSpace)));
            Clients.Add(await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace));
        }

        await ServersPart.UntilGrantingAsync(cluster.Nodes[0], _lockds.Count);
    }

    /// <summary>Stops the last one, and waits until the first has recovered.</summary>
    public async Task StopLastAsync()
    {
        await Clients[^1].DisposeAsync();
        Clients.RemoveAt(Clients.Count - 1);
        using Child last = _lockds[^1];
        _lockds.Remove(last);
        await last.StopAsync();
        await ServersPart.UntilGrantingAsync(cluster.Nodes[0], _lockds.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Clients.Select(client => client.DisposeAsync().AsTask()));
        _lockds.ForEach(lockd => lockd.Dispose());
    }
}
