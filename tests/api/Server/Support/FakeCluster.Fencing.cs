using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using FenceKind = Cluster.Membership.Protocol.FenceKind;

namespace Cluster.Api.Server.Tests.Support;

/// <content>Fence devices and their topology.</content>
internal sealed partial class FakeCluster
{
    private ulong _version = 100;

    public SortedDictionary<string, KnownDevice> Devices { get; } = new(StringComparer.Ordinal);

    public KnownTopology Topology { get; private set; } = KnownTopology.None;

    /// <summary>What members reported, by node.</summary>
    public Dictionary<string, List<KnownPath>> Paths { get; } = [];

    public FencePlanDocument? Plan { get; set; }

    public Task<ulong> ReadAppliedAsync(CancellationToken cancellation) => Task.FromResult(_version);

    public Task<FencingView> ReadFencingAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult(new FencingView
            {
                Self = "n1",
                SelfId = 1,
                Incarnation = 11,
                Applied = _version,
                IsReplicated = true,
                Devices = [.. Devices.Values],
                Topology = Topology,
                Targets = [.. Nodes.Select(Target)],
                ProbeEvery = TimeSpan.FromMinutes(1),
                Tries = 1,
            });
        }
    }

    public Task<FencePlanDocument?> PlanFenceAsync(string node, FenceKind kind, CancellationToken cancellation) =>
        Task.FromResult(Nodes.Exists(each => each.Name == node) ? Plan : null);

    private KnownTarget Target(NodeDocument node)
    {
        FenceLevel[] byTopology = [.. Topology.Levels.Where(level => level.Targets.Names.Contains(node.Name)).Select(level => new FenceLevel(level.Level, [.. level.Devices]))];
        FenceLevel[] byDevice =
        [
            .. Devices.Values.Where(device => device.Config.Targets.Names.Contains(node.Name)).GroupBy(device => device.Config.Level)
                .OrderBy(level => level.Key).Select(level => new FenceLevel(level.Key, [.. level.Select(device => device.Config.Name)])),
        ];
        FenceLevel[] levels = byTopology.Length > 0 ? byTopology : byDevice;
        Readiness readiness = Enum.GetValues<Readiness>().First(each => Fencing.FencingProjection.Of(each) == node.Readiness);
        return new KnownTarget(
            new FenceNode(node.Name) { Labels = node.Labels.ToDictionary() }, node.State == NodeState.Up, levels.Length > 0, levels, readiness, node.ReadinessBecause ?? "", Paths.GetValueOrDefault(node.Name) ?? []);
    }

    private CommandOutcome? ApplyFencing(Command command)
    {
        lock (_gate)
        {
            return ApplyFencingAlone(command);
        }
    }

    private CommandOutcome? ApplyFencingAlone(Command command)
    {
        switch (command.KindCase)
        {
            case Command.KindOneofCase.DeviceConfigure:
                DeviceConfigure change = command.DeviceConfigure;
                ulong present = Devices.GetValueOrDefault(change.Device.Name)?.Version ?? 0;
                if (change.HasBasedOn && change.BasedOn != present)
                {
                    return new CommandOutcome(OutcomeCode.Conflict, 50, 0, "another change came first");
                }

                Devices[change.Device.Name] = new KnownDevice(change.Device.Clone(), ++_version, change.Who, 1_700_000_000_000);
                return Accepted(_version);
            case Command.KindOneofCase.DeviceRemove:
                _version++;
                if (Topology.Levels.Any(level => level.Devices.Contains(command.DeviceRemove.Name)))
                {
                    return new CommandOutcome(OutcomeCode.WrongState, 50, 0, "the topology names it; take it out first");
                }

                Devices.Remove(command.DeviceRemove.Name);
                return Accepted();
            case Command.KindOneofCase.TopologyConfigure:
                Topology = new KnownTopology([.. command.TopologyConfigure.Levels.Select(level => level.Clone())], ++_version, command.TopologyConfigure.Who, 1_700_000_000_000);
                return Accepted(_version);
            case Command.KindOneofCase.DrillOpen:
                return Accepted(AddDrill(command.DrillOpen).Id);
            case Command.KindOneofCase.FenceOverride:
                int at = _operations.FindIndex(each => each.Id == command.FenceOverride.Operation);
                if (_operations[at].Held is null)
                {
                    return new CommandOutcome(OutcomeCode.WrongState, 50, 0, "it is not held back; there is nothing to override");
                }

                _operations[at] = _operations[at] with { Held = null, OverriddenBy = command.FenceOverride.Who, OverrideReason = command.FenceOverride.Reason };
                return Accepted(command.FenceOverride.Operation);
            default:
                return null;
        }
    }
}
