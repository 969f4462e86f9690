using System.Diagnostics;
using Cluster.Benchmarks.Disturbance;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Services;

/// <summary>Three nodes of either system, for one failover. Only the daemons differ: machines, BMCs and faults do not.</summary>
internal abstract class ServiceRig(CancellationToken cancellation)
    : NamespaceRig(AddressProbe.Witness, withFixedArp: true, cancellation)
{
    public const int Nodes = 3;
    public const string Address = "10.80.0.200";

    /// <summary>A second node that wrongly starts the address has this long to do so.</summary>
    private const double WatchSeconds = 3;

    protected LocalCluster Machines { get; private set; } = null!;

    /// <summary>Starts the cluster and the address, and fails the node that holds it.</summary>
    public async Task<FailoverRound> MeasureAsync(bool isHang, bool onLeader)
    {
        await BootAsync(mounts: null);
        int leader = await FormAsync();
        int holder = onLeader ? leader : (leader % Nodes) + 1;
        leader = await PlaceAsync(holder, RigResource.Address);
        PowerSwitch power = Machines.Nodes[holder - 1].Power;
        using AddressProbe probe = new(Network, holder, () => power.Done.Contains("off"));
        await UntilAsync("the address to answer from its first node", () => probe.AllHeardHolder);

        // The fault comes at any moment between two heartbeats.
        await WaitAsync(0.5 + Random.Shared.NextDouble());
        long failed = Stopwatch.GetTimestamp();
        Fail(holder, isHang);
        await UntilAsync("the address to answer from another node", () => probe.AllHeardSuccessor);
        await WaitAsync(WatchSeconds);

        // Both systems fence by a reboot. Nothing else switches a node on for a second time.
        await UntilAsync("the failed node to be fenced", () => power.Done.Skip(1).Contains("on"));
        AddressAnswer first = probe.Takeover!;
        FailoverRound round = new(
            Math.Round(Stopwatch.GetElapsedTime(failed, first.At).TotalMilliseconds),
            holder == leader ? "leader" : "follower",
            probe.WasExclusive,
            !isHang || first.HolderWasOff);
        KeepsFolder = !round.Exclusive || !round.Fenced;
        return round;
    }

    /// <summary>Starts the cluster and a service on a follower, and disturbs that service.</summary>
    public async Task<DisturbedRow> DisturbAsync(string system, string disturbance, int checkTimeout)
    {
        DisturbedWriter writer = new(Folder, checkTimeout);
        await BootAsync(writer.Prepare());
        int holder = (await FormAsync() % Nodes) + 1;
        await PlaceAsync(holder, writer.Resource);
        string home = Machines.Nodes[holder - 1].Folder;
        await UntilAsync("the service to write on its node", () => writer.Served > 0 && File.Exists($"{home}/running"));

        Task<(double DownSeconds, bool Recovered)> watch = writer.WatchAsync();
        await writer.DisturbAsync(disturbance, home);
        (double down, bool recovered) = await watch;
        KeepsFolder = !recovered;
        int powerOffs = Machines.Nodes.Count(node => node.Power.Done.Contains("off"));
        return new DisturbedRow(system, disturbance, powerOffs, Math.Round(down, 1), recovered);
    }

    /// <summary>Writes the files that the nodes need, and returns the shell commands that run a node in its folder.</summary>
    protected abstract string Prepare();

    /// <summary>Waits until all nodes could take the address and could be fenced, and returns the leader.</summary>
    protected abstract Task<int> FormAsync();

    /// <summary>Defines the resource with a preferred node, waits until it runs, and returns the leader.</summary>
    protected abstract Task<int> PlaceAsync(int holder, RigResource resource);

    protected override Task EndAsync() => Machines?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private async Task BootAsync(string? mounts)
    {
        // A real machine boots for longer than a failover takes, so a fenced node has power again but stays silent.
        string script = Path.Combine(Folder, "node.sh");
        await File.WriteAllTextAsync(script, $"mkdir booted || exec sleep infinity\n{mounts}\n{Prepare()}\n", Cancellation);
        LocalClusterOptions options = new()
        {
            Folder = Folder,
            Network = Network,
            NodeCount = Nodes,
            WithLockd = false,
            DaemonCommand = _ => mounts is null ? $"bash '{script}'" : $"unshare --mount bash '{script}'",
        };
        Machines = await LocalCluster.StartAsync(options, Cancellation);
    }

    /// <summary>The link goes before the processes, because a machine without power does not close its connections.</summary>
    private void Fail(int node, bool isHang)
    {
        PowerSwitch power = Machines.Nodes[node - 1].Power;
        power.Hang();
        if (!isHang)
        {
            Network.Cut(cuts => cuts.WithPulled(node, 0));
            power.Kill();
            return;
        }

        // The kernel of a hung machine answers nothing either.
        Network.Cut(cuts => cuts.WithIsolated(node, Network.Nodes, networks: 1));
    }
}
