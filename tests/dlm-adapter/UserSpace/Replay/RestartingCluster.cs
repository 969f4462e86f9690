using System.Net;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Nodes whose daemons track holders and whose lockds can be restarted, all in this process.</summary>
internal sealed class RestartingCluster : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockd-");

    public ScriptedCluster Cluster { get; } = new();

    public List<Node> Nodes { get; } = [];

    public Node this[int index] => Nodes[index];

    public static async Task<RestartingCluster> StartAsync(int nodes, Func<LockdSettings, LockdSettings>? adjust = null)
    {
        RestartingCluster cluster = new();
        for (int i = 1; i <= nodes; i++)
        {
            LockdSettings settings = new()
            {
                ClientSocket = Path.Combine(cluster._folder.FullName, $"n{i}.sock"),
                Listen = new IPEndPoint(IPAddress.Loopback, 0),
                Spaces = ["s"],
                FarewellTimeout = TimeSpan.FromMilliseconds(100),
                ReplayWindow = TimeSpan.FromMinutes(5),
            };
            ScriptedNode machine = cluster.Cluster.AddNode($"n{i}");
            HolderDaemon daemon = new(cluster.Cluster.Connect(machine));
            machine.HasLeftHolders = group => daemon.Waiting.Contains(group);
            cluster.Nodes.Add(new Node(machine, daemon, adjust?.Invoke(settings) ?? settings));
            await cluster.Nodes[^1].StartAsync();
        }

        await cluster.UntilReadyAsync();
        return cluster;
    }

    public Task UntilReadyAsync() => Eventually.Holds(() => Cluster.IsReady("s", Nodes.Count), "the lock space", Describe);

    public Task<T> EndsAsync<T>(ValueTask<T> task, string what) => Eventually.Ends(task.AsTask(), what, Describe);

    public string Describe() => $"{Cluster.Describe()}\n{string.Join('\n', Nodes.Select(node => node.Logger))}";

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        _folder.Delete(recursive: true);
    }

    internal sealed class Node(ScriptedNode machine, HolderDaemon daemon, LockdSettings settings) : IAsyncDisposable
    {
        private readonly List<LockdClient> _clients = [];

        public ScriptedNode Machine => machine;

        public HolderDaemon Daemon => daemon;

        public string Socket => settings.ClientSocket;

        public SocketRelay Relay { get; } = new($"{settings.ClientSocket}.relay", settings.ClientSocket);

        public CapturingLogger Logger { get; } = new();

        public Lockd Lockd { get; private set; } = null!;

        /// <summary>The record of grants. Without it, the next lockd finds what one of release 0.7.0 leaves.</summary>
        public string Grants => $"{Socket}+s.grants";

        /// <summary>Unless it heals the relay, the clients stay away as if they were paused.</summary>
        public async Task StartAsync(bool heals = true)
        {
            Lockd = await Lockd.StartAsync(daemon, settings, Logger, CancellationToken.None);
            if (heals)
            {
                Relay.Heal();
            }
        }

        /// <summary>As by SIGTERM; or as by SIGKILL, which the clients hear nothing of but the end of the connection.</summary>
        public async Task StopAsync(bool isKilled)
        {
            if (isKilled)
            {
                Relay.Cut();
            }
            else
            {
                await Lockd.HandOverAsync();
            }

            await Lockd.DisposeAsync();
        }

        public async Task RestartAsync(bool isKilled, bool losesGrants = false)
        {
            await StopAsync(isKilled);
            if (losesGrants)
            {
                Array.ForEach(Directory.GetFiles(Path.GetDirectoryName(Socket)!, $"{Path.GetFileName(Socket)}+*"), File.Delete);
            }

            await StartAsync();
        }

        /// <summary>Leaves an orphan in EX.</summary>
        public async Task<FencingToken> LeaveOrphanAsync(string resource, string space = "s")
        {
            await using LockdClient client = await ConnectAsync(space: space);
            return (await client.LockAsync(resource, LockMode.EX, new() { Flags = LockFlags.Persistent })).Token;
        }

        public async Task<LockdClient> ConnectAsync(TimeSpan? window = null, string space = "s")
        {
            _clients.Add(await LockdClient.ConnectAsync(Relay.Path, space, new LockdClientOptions { ReplayWindow = window }));
            return _clients[^1];
        }

        public async ValueTask DisposeAsync()
        {
            await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
            await Lockd.DisposeAsync();
            await Relay.DisposeAsync();
        }
    }
}
