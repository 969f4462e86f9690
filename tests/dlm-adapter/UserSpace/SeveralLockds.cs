using System.Collections.Concurrent;
using System.Net;
using Cluster.Client;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Lockds in this process, each with a node and settings of its own. By default they name no space.</summary>
internal sealed class SeveralLockds : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockd-");
    private readonly List<Lockd> _lockds = [];
    private readonly ConcurrentBag<LockdClient> _clients = [];

    public ScriptedCluster Cluster { get; } = new();

    public List<ScriptedNode> Nodes { get; } = [];

    public CapturingLogger Logger { get; } = new();

    public async Task<Lockd> StartAsync(
        Func<LockdSettings, LockdSettings>? adjust = null, Func<IMembershipClient, IMembershipClient>? wrap = null)
    {
        LockdSettings settings = new() { ClientSocket = SocketOf(Nodes.Count), Listen = new IPEndPoint(IPAddress.Loopback, 0) };
        settings = adjust?.Invoke(settings) ?? settings;
        Nodes.Add(Cluster.AddNode($"n{Nodes.Count + 1}"));
        IMembershipClient client = Cluster.Connect(Nodes[^1]);
        _lockds.Add(await Lockd.StartAsync(wrap?.Invoke(client) ?? client, settings, Logger, CancellationToken.None));
        return _lockds[^1];
    }

    public async Task<LockdClient> ConnectAsync(int node, string space)
    {
        LockdClient client = await LockdClient.ConnectAsync(SocketOf(node), space);
        _clients.Add(client);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (LockdClient client in _clients)
        {
            await client.DisposeAsync();
        }

        foreach (Lockd lockd in _lockds)
        {
            await lockd.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    public string SocketOf(int node) => Path.Combine(_folder.FullName, $"{node}.sock");
}
