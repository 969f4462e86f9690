using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>Three real nodes in this process. The target of every device is n3, its neighbour is n2, and n1 is asked.</summary>
internal sealed class Rack : IAsyncDisposable
{
    public const string ClusterName = "rack";

    private readonly Stack<Func<ValueTask>> _cleanUp = [];

    public TemporaryFolder Folder { get; } = new();

    public RackMachine Observer { get; } = new("n1", new Guid("5e1f0c2a-7b34-4d19-9a60-3c8d17e2aa01"));

    public RackMachine Neighbour { get; } = new("n2", new Guid("91b7d40e-26c5-4e83-b1f9-58a3c6d0aa02"));

    public RackMachine Target { get; } = new("n3", new Guid("c84a6f13-d902-47be-8e35-b79f04a1aa03"));

    /// <summary>Further nodes, from n4 on.</summary>
    public IReadOnlyList<RackMachine> More { get; init; } = [];

    public RackMachine[] Machines => [Observer, Neighbour, Target, .. More];

    /// <summary>The machine that promises to be reset by its watchdog; null for none.</summary>
    public RackMachine? Guarded { get; set; }

    /// <summary>By default, a lease that outlasts the stalls of a busy machine.</summary>
    public MembershipTiming Timing { get; set; } = MembershipTiming.Wan with { StartupGrace = MembershipTiming.Lan.StartupGrace };

    public TimeSpan Tolerance { get; init; }

    public FenceKind OnDown { get; init; } = FenceKind.Off;

    /// <summary>The endpoint of the target's kubelet; empty for none.</summary>
    public string Kubelet { get; init; } = "";

    public void AtEnd(Func<ValueTask> cleanUp) => _cleanUp.Push(cleanUp);

    public async Task StartAsync(params FenceDevice[] ofFile)
    {
        RackMachine[] machines = Machines;
        NodePeer[] peers =
            [.. machines.Select(
                (machine, at) => new NodePeer(new NodeId((uint)at + 1), machine.Name, "127.0.0.1", FreePorts.Take()))];
        foreach ((RackMachine machine, NodePeer peer) in machines.Zip(peers))
        {
            var options = new NodeRuntimeOptions
            {
                ClusterId = ClusterName,
                Self = peer.Id,
                Nodes = peers,
                BootId = $"boot-{machine.Name}",
                DataDirectory = Folder[machine.Name],
                MemberSocketPath = Folder[$"{machine.Name}.sock"],
                LogSegmentBytes = 1024 * 1024,
                Timing = Timing with { Tolerance = Tolerance },
                Fencing = new FencePolicy { OnDown = OnDown, AttemptDeadline = TimeSpan.FromSeconds(8) },
                SelfFencing = machine == Guarded ? TimeSpan.FromSeconds(1) : TimeSpan.Zero,
                Kubelet = machine == Target ? Kubelet : "",
                FailFast = (what, reason) => Console.Error.WriteLine($"{what} failed: {reason}"),
            };
            await machine.StartAsync(options, Folder.Path, ofFile);
            AtEnd(machine.DisposeAsync);
        }

        await UntilAsync(
            state => state.FeatureLevel == FeatureLevels.Understood && state.Nodes.All(node => node.State == NodeLifeState.Up),
            "all members at the newest feature level");
    }

    public Task AddAsync(FenceDeviceConfig device) =>
        SubmitAsync(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "operator" } });

    /// <summary>Lets the topology use a device for n3, whatever its own targets are.</summary>
    public Task UseAsync(string device)
    {
        TopologyLevel level = new() { Targets = new TargetSelector { Names = { "n3" } }, Level = 1, Devices = { device } };
        return SubmitAsync(new Command { TopologyConfigure = new TopologyConfigure { Who = "operator", Levels = { level } } });
    }

    public Task FenceAsync() => SubmitAsync(
        new Command { FenceOpen = new FenceOpen { Node = 3, Kind = FenceKind.Off, Reason = "test", Requester = "operator" } });

    public Task<T> ReadAsync<T>(Func<ClusterState, T> read) =>
        Observer.Runtime.ReadAsync((node, _) => read(node.State), CancellationToken.None);

    public async Task UntilAsync(Func<ClusterState, bool> holds, string what)
    {
        string seen = "";
        await Eventually.Holds(
            () => ReadAsync(state =>
            {
                NodeRecord target = state.FindNode("n3")!;
                IEnumerable<string> details = state.Operations.SelectMany(each => each.Attempts).Select(attempt => attempt.Detail)
                    .Concat(state.PathsTo(target.Id).Select(path => path.State.Detail));
                seen = $"n3 is {target.State}, {state.ReadinessOf(target.Id)}: {string.Join(" | ", details)}";
                return holds(state);
            }),
            what,
            () => seen);
    }

    public Task UntilAsync(params Readiness[] any) =>
        UntilAsync(state => any.Contains(state.ReadinessOf(new NodeId(3)).Readiness), $"n3 to be {string.Join(" or ", any)}");

    /// <summary>Waits until so many attempts to switch n3 off were reported, or one has succeeded.</summary>
    /// <returns>The last of them, and the evidence that the ledger holds for n3.</returns>
    public async Task<(Membership.FenceAttempt Last, Evidence Evidence)> AttemptsAsync(int count = 1)
    {
        await UntilAsync(
            state => Reported(state) is var all && (all.Length >= count || all.Any(each => each.Succeeded)), "an attempt");
        return await ReadAsync(state => (Reported(state)[^1], state.Operations.Max(operation => operation.Evidence)));

        static Membership.FenceAttempt[] Reported(ClusterState state) =>
        [
            .. state.Operations.Where(operation => operation.NodeName == "n3").SelectMany(operation => operation.Attempts)
                .Where(attempt =>
                    attempt is { Ended: true, Action: AttemptAction.SwitchOff, Failure: not AttemptFailures.Unreported }),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        while (_cleanUp.TryPop(out Func<ValueTask>? cleanUp))
        {
            await cleanUp();
        }

        Folder.Dispose();
    }

    public async Task SubmitAsync(Command command)
    {
        CommandOutcome outcome =
            await Eventually.Ends(Observer.Runtime.SubmitAsync(command, CancellationToken.None), "a command");
        Assert.True(outcome.Accepted, outcome.Detail);
    }
}
