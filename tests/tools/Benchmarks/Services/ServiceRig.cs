using System.Diagnostics;
using Cluster.Benchmarks.Disturbance;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Services;

/// <summary>Three nodes of any system, for one failover. Only the daemons differ: machines, BMCs and faults do not.</summary>
internal abstract class ServiceRig(CancellationToken cancellation)
    : NamespaceRig(AddressProbe.Witness, networks: 2, withFixedArp: true, cancellation)
{
    public const int Nodes = 3;
    public const string Address = "10.80.0.200";

    /// <summary>A second node that wrongly starts the address has this long to do so.</summary>
    private const double WatchSeconds = 3;

    protected LocalCluster Machines { get; private set; } = null!;

    protected virtual bool Fences => true;

    private int PowerOffs => Machines.Nodes.Count(node => node.Power.Done.Contains("off"));

    /// <summary>Starts the cluster and the address, and fails the node that holds it, or its cable to the clients.</summary>
    public async Task<FailoverRound> MeasureAsync(string fault, bool onLeader)
    {
        bool isCable = fault == ServicesOptions.Cable;
        await BootAsync(mounts: null, apartFromClients: isCable);
        int leader = await FormAsync();
        int holder = onLeader ? leader : (leader % Nodes) + 1;
        leader = await PlaceAsync(holder, RigResource.Address);
        PowerSwitch power = Machines.Nodes[holder - 1].Power;
        using AddressProbe probe = new(Network, holder, () => power.Done.Contains("off"));
        await UntilAsync("the address to answer from its first node", () => probe.AllHeardHolder);

        // The fault comes at any moment between two heartbeats.
        await WaitAsync(0.5 + Random.Shared.NextDouble());
        long failed = Stopwatch.GetTimestamp();
        Fail(holder, fault);
        await UntilAsync("the address to answer from another node", () => probe.AllHeardSuccessor);
        await WaitAsync(WatchSeconds);

        // A fence is a reboot. Nothing else switches a node on for a second time.
        bool needsFence = Fences && !isCable;
        await UntilAsync("the failed node to be fenced", () => !needsFence || power.Done.Skip(1).Contains("on"));
        AddressAnswer first = probe.Takeover!;
        FailoverRound round = new(
            Math.Round(Stopwatch.GetElapsedTime(failed, first.At).TotalMilliseconds),
            !Fences ? "master" : holder == leader ? "leader" : "follower",
            probe.WasExclusive,
            needsFence ? fault != ServicesOptions.Hang || first.HolderWasOff : isCable && PowerOffs > 0);
        KeepsFolder = Fences && (!round.Exclusive || round.Fenced != needsFence);
        return round;
    }

    /// <summary>Pulls the first holder's cable to the clients for each of these times, and puts it back for as long.</summary>
    public async Task<FlappingRow> FlapAsync(string system, int[] seconds)
    {
        await BootAsync(mounts: null, apartFromClients: true);
        int holder = (await FormAsync() % Nodes) + 1;
        await PlaceAsync(holder, RigResource.Address);
        using AddressProbe probe = new(Network, holder, () => false);
        await UntilAsync("the address to answer from its first node", () => probe.AllHeardHolder);
        foreach (int time in seconds)
        {
            Fail(holder, ServicesOptions.Cable);
            await WaitAsync(time);
            Network.Heal();
            await WaitAsync(time);
        }

        long end = Stopwatch.GetTimestamp();
        await UntilAsync("the address to answer after the last flap", () => probe.HasAnsweredSince(end));
        return new FlappingRow(system, probe.Moves(), PowerOffs);
    }

    /// <summary>Starts the cluster and a service on a follower, and disturbs that service.</summary>
    public async Task<DisturbedRow> DisturbAsync(string system, string disturbance, int checkTimeout)
    {
        DisturbedWriter writer = new(Folder, checkTimeout);
        await BootAsync(writer.Prepare(), apartFromClients: false);
        int holder = (await FormAsync() % Nodes) + 1;
        await PlaceAsync(holder, writer.Resource);
        string home = Machines.Nodes[holder - 1].Folder;
        await UntilAsync("the service to write on its node", () => writer.Served > 0 && File.Exists($"{home}/running"));

        Task<(double DownSeconds, bool Recovered)> watch = writer.WatchAsync();
        await writer.DisturbAsync(disturbance, home);
        (double down, bool recovered) = await watch;
        KeepsFolder = !recovered;
        return new DisturbedRow(system, disturbance, PowerOffs, Math.Round(down, 1), recovered);
    }

    /// <summary>Writes the files that the nodes need, and returns the shell commands that run a node in its folder.</summary>
    protected abstract string Prepare();

    /// <summary>Waits until all nodes could take the address and could be fenced, and returns the leader.</summary>
    protected abstract Task<int> FormAsync();

    /// <summary>Defines the resource with a preferred node, waits until it runs, and returns the leader.</summary>
    protected abstract Task<int> PlaceAsync(int holder, RigResource resource);

    protected override Task EndAsync() => Machines?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private async Task BootAsync(string? mounts, bool apartFromClients)
    {
        // A real machine boots for longer than a failover takes, so a fenced node has power again but stays silent.
        string script = Path.Combine(Folder, "node.sh");
        await File.WriteAllTextAsync(script, $"mkdir booted || exec sleep infinity\n{mounts}\n{Prepare()}\n", Cancellation);
        LocalClusterOptions options = new()
        {
            Folder = Folder,
            Network = new OneNetwork(Network, apartFromClients ? 1 : 0),
            NodeCount = Nodes,
            WithLockd = false,
            DaemonCommand = _ => mounts is null ? $"bash '{script}'" : $"unshare --mount bash '{script}'",
        };
        Machines = await LocalCluster.StartAsync(options, Cancellation);
    }

    /// <summary>The link goes before the processes, because a machine without power does not close its connections.</summary>
    private void Fail(int node, string fault)
    {
        if (fault == ServicesOptions.Cable)
        {
            Network.Cut(cuts => cuts.WithPulled(node, 0));
            return;
        }

        PowerSwitch power = Machines.Nodes[node - 1].Power;
        power.Hang();
        if (fault == ServicesOptions.PowerOff)
        {
            Network.Cut(cuts => cuts.WithPulled(node, 0));
            power.Kill();
            return;
        }

        // The kernel of a hung machine answers nothing either.
        Network.Cut(cuts => cuts.WithIsolated(node, Network.Nodes, networks: 1));
    }

    /// <summary>Gives the daemons only one of the networks. The clients are on the first.</summary>
    private sealed class OneNetwork(INodeNetwork all, int network) : INodeNetwork
    {
        public IReadOnlyList<NodeDefinition> NodesOf(LocalClusterOptions options) =>
            [.. all.NodesOf(options).Select(node => node with { Hosts = [node.Hosts[network]] })];

        public string BmcAddressOf(int node) => all.BmcAddressOf(node);

        public T AmongBmcs<T>(Func<T> act) => all.AmongBmcs(act);
    }
}
