using Cluster.Benchmarks.Locks.Servers;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>A lockd on each node of a cluster, which can be measured, stopped and started, and a session with each.</summary>
/// <param name="cluster">Several rigs can share it.</param>
/// <param name="space">Its lock space. The sockets have that name too.</param>
internal sealed class LockdRig(LocalCluster cluster, string space = LocalCluster.UserSpaceSpace) : IAsyncDisposable
{
    public LocalCluster Cluster => cluster;

    public string Space => space;

    /// <summary>The beginning of a node's command line: the program, and whatever runs it.</summary>
    public Func<NodeDefinition, string[]> Program { get; init; } = _ => [ProgramPaths.Lockd];

    public Func<NodeDefinition, string[]> Options { get; init; } = _ => [];

    public List<Child> Lockds { get; } = [];

    public List<LockdClient> Clients { get; } = [];

    public string Folder => cluster.Options.Folder;

    /// <summary>The lockd of the first node.</summary>
    public Child First => Lockds[0];

    /// <summary>Its socket.</summary>
    public string Socket => SocketOf(cluster.Nodes[0]);

    /// <summary>The processor time of all its lockds so far.</summary>
    public double CpuMicroseconds => Lockds.Sum(lockd => lockd.CpuMicroseconds);

    public string SocketOf(NodeDefinition node) => Path.ChangeExtension(node.LockdSocket, space);

    /// <summary>Starts those that don't run, and waits until all are members.</summary>
    public async Task StartAsync()
    {
        foreach (NodeDefinition node in cluster.Nodes.Skip(Lockds.Count))
        {
            Lockds.Add(await Child.StartAsync(
            [
                .. Program(node), "--membership-socket", node.MembersSocket, "--client-socket", SocketOf(node),
                "--listen", $"{node.Hosts[0]}:{FreePorts.Take()}", "--space", space, .. Options(node),
            ]));
            Clients.Add(await LockdClient.ConnectAsync(SocketOf(node), space));
        }

        await ServersPart.UntilGrantingAsync(Socket, space, Lockds.Count);
    }

    /// <summary>Stops the last one, and waits until the first has recovered.</summary>
    public async Task StopLastAsync()
    {
        await Clients[^1].DisposeAsync();
        Clients.RemoveAt(Clients.Count - 1);
        using Child last = Lockds[^1];
        Lockds.Remove(last);
        await last.StopAsync();
        await ServersPart.UntilGrantingAsync(Socket, space, Lockds.Count);
    }

    public async ValueTask DisposeAsync()
    {
        // First, because a frozen one would not answer its client's goodbye.
        Lockds.ForEach(lockd => lockd.Dispose());
        await Task.WhenAll(Clients.Select(client => client.DisposeAsync().AsTask()));
    }
}
