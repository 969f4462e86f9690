using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Chooses the probers of every level of every target from the replicated state, so that members agree without a message.
/// It takes time N log N. Use it before the state changes.
/// </summary>
/// <remarks>
/// The probers are the first three of: members that have found the level healthy, members that reach its device for another
/// target, members that have reported a failure, and all others. So a prober keeps its duty until it leaves or another member
/// does better, and a shared device has the same probers for all its targets. While a prober fails, the other members try in
/// turn. They report only a success, so a dead device fills neither the log nor the state.
/// </remarks>
public sealed class ProbeAssignment
{
    /// <summary>Readiness needs two, and should outlast the loss of one.</summary>
    public const int ProbersOfATarget = 3;

    private readonly SortedDictionary<string, ProbedDevice> _devices = new(StringComparer.Ordinal);
    private readonly ClusterState _state;
    private readonly bool _isOfFile;
    private readonly ProberRing _members;
    private readonly ProberRing _likely;
    private readonly ProberRing _unlikely;

    private ProbeAssignment(ClusterState state, bool isOfFile, List<ProbedLevel> levels)
    {
        _state = state;
        _isOfFile = isOfFile;
        NodeId[] members = [.. state.Nodes.Where(CanProbe).Select(node => node.Id)];
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.KeepDeadProbers))
        {
            members = [.. state.Nodes.Select(node => node.Id)];
        }

        // Where few members reach the devices, these are probably among them.
        SortedSet<NodeId> likely = [.. state.Voters, .. levels.SelectMany(level => level.Able)];
        _members = new ProberRing(members);
        _likely = new ProberRing(members.Where(likely.Contains));
        _unlikely = new ProberRing(members.Where(member => !likely.Contains(member)));
        foreach (ProbedLevel level in levels)
        {
            foreach (string device in level.Devices)
            {
                DeviceOf(device).Levels.Add(level);
            }
        }

        // The most widely shared device of a level decides, because its budget is the scarcest.
        foreach (var group in levels.GroupBy(level => level.Devices.MaxBy(device => _devices[device].Levels.Count)!))
        {
            Choose(ProberRing.PointOf(group.Key), [.. group]);
        }

        foreach (FenceDeviceRecord device in isOfFile ? [] : state.Topology.Devices)
        {
            if (device is { Matcher.ListedByDevice: true, Config.Disabled: false })
            {
                DeviceOf(device.Name).ChooseListers(_members);
            }
        }
    }

    /// <summary>For the devices of the cluster.</summary>
    public static ProbeAssignment Of(ClusterState state) => new(state, isOfFile: false,
    [
        .. from node in state.Nodes
           let plan = state.Topology.PlanOf(node)
           from devices in plan.Levels.Select(level => level.Devices).Concat(plan.Spare.Select(name => new[] { name }))
           select Level(state, node, devices, state.PathsTo(node.Id).Where(path => devices.Contains(path.Device))),
    ]);

    /// <summary>For the devices of one daemon's file. Only reports about the same configuration of a device count.</summary>
    /// <param name="state">The replicated state.</param>
    /// <param name="levelsOf">By a node's name, the devices of each of its levels in that file.</param>
    public static ProbeAssignment OfFile(ClusterState state, Func<string, IEnumerable<DeviceKey[]>> levelsOf) => new(
        state,
        isOfFile: true,
        [
            .. from node in state.Nodes
               from keys in levelsOf(node.Name)
               let reports = state.FilePathsTo(node.Id)
                   .Where(path => keys.Contains(new DeviceKey(path.Device, IsOfFile: true, path.State.DeviceVersion)))
               select Level(state, node, Array.ConvertAll(keys, key => key.Name), reports),
        ]);

    /// <summary>The members that probe a path regularly.</summary>
    public IEnumerable<NodeId> ProbersOf(string device, NodeId target) =>
        (_devices.GetValueOrDefault(device)?.Levels ?? []).Where(level => level.Target.Id == target)
            .SelectMany(level => level.Probers).Distinct();

    /// <summary>One member's part. It stays valid when the state changes.</summary>
    public ProbePlan PlanOf(NodeId member)
    {
        List<ProbeDuty> duties = [];
        foreach (ProbedDevice device in _devices.Values)
        {
            int? turn = _likely.PlaceOf(member, device.Point) ?? (_likely.Count + _unlikely.PlaceOf(member, device.Point));
            if (turn is { } place && device.DutyOf(member, place, _members.Count) is { } duty)
            {
                duties.Add(duty);
            }
        }

        IEnumerable<PathRecord> all =
            _state.Nodes.SelectMany(node => _isOfFile ? _state.FilePathsTo(node.Id) : _state.PathsTo(node.Id));
        return new ProbePlan(
            member, duties, _devices, [.. all.Where(path => path.Reporter == member).Select(path => path.State)]);
    }

    /// <summary>A suspect node soon returns or goes down, unless it is in maintenance.</summary>
    private static bool CanProbe(NodeRecord? node) =>
        node is { State: NodeLifeState.Up, IsSilentInMaintenance: false };

    private static ProbedLevel Level(
        ClusterState state, NodeRecord target, IReadOnlyList<string> devices, IEnumerable<PathRecord> reports) =>
        new(target, devices, [.. reports.Where(path => path.Reporter != target.Id && CanProbe(state.FindNode(path.Reporter)))]);

    private ProbedDevice DeviceOf(string name)
    {
        if (!_devices.TryGetValue(name, out ProbedDevice? device))
        {
            _devices[name] = device = new ProbedDevice(name, _isOfFile ? null : _state.Topology.FindDevice(name)!.Config);
        }

        return device;
    }

    private void Choose(ulong point, ProbedLevel[] levels)
    {
        NodeId[] able = Nearest(levels.SelectMany(level => level.Able));
        NodeId[] reporters = Nearest(levels.SelectMany(level => level.Reporters));
        foreach (ProbedLevel level in levels)
        {
            level.Point = point;
            level.Probers =
            [
                .. Nearest(level.Able).Concat(able).Concat(Nearest(level.Reporters)).Concat(reporters)
                    .Concat(_members.From(point))
                    .Where(member => member != level.Target.Id).Distinct().Take(ProbersOfATarget),
            ];

            // A member that has never reported on a device of a file may not have it in its own.
            bool mayLackDevice = _isOfFile && !level.Probers.All(reporters.Contains);
            level.NeedsTrials = level.Able.Length < ProbersOfATarget
                && level.Target.State is NodeLifeState.Up or NodeLifeState.Down
                && (level.HasLocalFailure || mayLackDevice);
        }

        NodeId[] Nearest(IEnumerable<NodeId> members) =>
            [.. members.Distinct().OrderBy(member => ProberRing.Distance(point, member))];
    }
}
