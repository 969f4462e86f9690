using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Locks.Inspection;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A node whose daemon tracks holders and whose lockd can be restarted, beside another node.</summary>
internal sealed class TrackedNode : IAsyncDisposable
{
    private readonly List<LockdClient> _clients = [];
    private readonly LockdSettings _settings;

    private TrackedNode(TestCluster others, LockdSettings settings)
    {
        Others = others;
        Node = others.Cluster.AddNode("tracked");
        Daemon = new HolderDaemon(others.Cluster.Connect(Node));
        _settings = settings;
    }

    public TestCluster Others { get; }

    public ScriptedNode Node { get; }

    public HolderDaemon Daemon { get; }

    public CapturingLogger Logger { get; } = new();

    public Lockd Lockd { get; private set; } = null!;

    public string Socket => _settings.ClientSocket;

    public static async Task<TrackedNode> StartAsync(Func<LockdSettings, LockdSettings>? adjust = null)
    {
        TestCluster others = new();
        LockdSettings settings = new()
        {
            ClientSocket = Path.Combine(others.Folder, "tracked.sock"),
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Spaces = ["s"],
            FarewellTimeout = TimeSpan.FromMilliseconds(50),
        };
        settings = adjust?.Invoke(settings) ?? settings;

        // All members of a group require the same evidence.
        others.Nodes.Add(await TestNode.StartAsync(others.Cluster, "n1", others.Folder, [], settings.RequiredEvidence));
        await others.UntilReadyAsync();
        TrackedNode node = new(others, settings);
        await node.StartLockdAsync();
        await Eventually.Holds(() => node.Others.Cluster.IsReady("s", 2), "both members to be ready");
        return node;
    }

    public async Task StartLockdAsync() => Lockd = await Lockd.StartAsync(Daemon, _settings, Logger, CancellationToken.None);

    public async Task<LockdClient> ConnectAsync()
    {
        _clients.Add(await LockdClient.ConnectAsync(Socket, "s"));
        return _clients[^1];
    }

    /// <summary>Asks this node's first lockd what an operator asks.</summary>
    public T Ask<T>(LockQuestion question, JsonTypeInfo<T> answer) =>
        JsonSerializer.Deserialize(Others.Cluster.Inspect(Others.Cluster.Joined[1], question.ToText()), answer)!;

    public Task UntilCallsAsync(string calls) =>
        Eventually.Holds(() => Daemon.Calls == calls, $"the calls '{calls}'", () => $"They were '{Daemon.Calls}'. {Logger}");

    public async ValueTask DisposeAsync()
    {
        foreach (LockdClient client in _clients)
        {
            await client.DisposeAsync();
        }

        await Lockd.DisposeAsync();
        await Others.DisposeAsync();
    }
}
