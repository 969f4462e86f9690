using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Fence devices, their topology, and what members report of their paths.</content>
public sealed partial class ClusterState
{
    private readonly FencePaths _paths = new();

    /// <summary>The fence devices of the whole cluster, and who they can stop.</summary>
    public FenceTopology Topology { get; }

    /// <summary>What members report of the ways to fence a node, ordered by device and reporter.</summary>
    public IEnumerable<PathRecord> PathsTo(NodeId target) => _paths.About(target);

    /// <summary>What one member has last reported of one path; null for nothing that counts any more.</summary>
    public PathRecord? FindPath(string device, NodeId target, NodeId reporter) => _paths.Find(device, target, reporter);

    /// <summary>
    /// The members that are up and are not the target, in the order in which an attempt is given to them: those that have found all paths of the level sound, those that
    /// can't tell yet, those that have found one broken; within each the preferred one first, then by number.
    /// </summary>
    public IReadOnlyList<NodeRecord> ExecutorsFor(NodeRecord target, FenceLevel level, NodeId preferred)
    {
        List<NodeRecord> sound = [];
        List<NodeRecord> untold = [];
        List<NodeRecord> broken = [];
        foreach (NodeRecord node in _nodes.Values)
        {
            if (node.State == NodeLifeState.Up && node != target)
            {
                bool? can = CanCarryOut(node, level, target.Id);
                List<NodeRecord> rank = can is null ? untold : can.Value ? sound : broken;
                rank.Insert(node.Id == preferred ? 0 : rank.Count, node);
            }
        }

        return [.. sound, .. untold, .. broken];
    }

    /// <summary>Whether a member's present life has found a level of a target sound; null when it can't tell yet.</summary>
    internal bool? CanCarryOut(NodeRecord member, FenceLevel level, NodeId target) => ReadinessRules.CanCarryOut(member, level, target, _paths);

    private CommandOutcome ApplyDeviceConfigure(DeviceConfigure change)
    {
        if (change.Device is not { } device || change.Who.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, "configuring a fence device needs the device and the requester's name; give both");
        }

        if (DeviceRules.Fault(device, FeatureLevel) is { } fault)
        {
            return Refused(OutcomeCode.Malformed, $"fence device '{device.Name}' can't be configured: {fault}");
        }

        FenceDeviceRecord? present = Topology.FindDevice(device.Name);
        if (Conflict($"fence device {device.Name}", present?.Version ?? 0, change.HasBasedOn ? change.BasedOn : null, present?.Who) is { } conflict)
        {
            return conflict;
        }

        // One that was found to switch another machine may have been mended by moving a cable.
        if (present is { Disproved.Count: 0 } && present.Config.Equals(device) && !IsDisprovedForAny(present))
        {
            return Accepted(present.Version);
        }

        if (present is null && Topology.Devices.Count >= DeviceRules.MaxDevices)
        {
            return Refused(OutcomeCode.WrongState, $"the limit of {Topology.Devices.Count} fence devices is reached; remove one first");
        }

        Topology.Put(new FenceDeviceRecord(device.Clone(), _applying.Value, change.Who, _applyingAtUnixMs));
        if (present is not null)
        {
            CarryTrust(present, Topology.FindDevice(device.Name));
        }

        if (!Breaks(MembershipMutations.CountStalePaths))
        {
            _paths.Drop(path => path.Device == device.Name);
        }

        EmitDevices(device.Name, removed: false, change.Who);
        return Accepted(_applying.Value);
    }

    private CommandOutcome ApplyDeviceRemove(DeviceRemove change)
    {
        if (change.Who.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, $"removing fence device '{change.Name}' needs the requester's name");
        }

        if (Topology.FindDevice(change.Name) is not { } present)
        {
            return Refused(OutcomeCode.NotFound, $"there is no fence device '{change.Name}'; the configured ones are {DeviceNames()}");
        }

        if (Conflict($"fence device {present.Name}", present.Version, change.HasBasedOn ? change.BasedOn : null, present.Who) is { } conflict)
        {
            return conflict;
        }

        int level = Topology.Entries.FirstOrDefault(entry => entry.Devices.Contains(present.Name))?.Level ?? 0;
        if (level > 0)
        {
            return Refused(
                OutcomeCode.WrongState,
                $"fence device {present.Name} can't be removed: the topology names it at level {level}; take it out of the topology first");
        }

        Topology.Remove(present.Name);
        CarryTrust(present, null);
        _paths.Drop(path => path.Device == present.Name);
        EmitDevices(present.Name, removed: true, change.Who);
        return Accepted(_applying.Value);
    }

    private CommandOutcome ApplyTopologyConfigure(TopologyConfigure change)
    {
        if (change.Who.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, "changing the fencing topology needs the requester's name");
        }

        if (Conflict("the fencing topology", Topology.Version, change.HasBasedOn ? change.BasedOn : null, Topology.Who) is { } conflict)
        {
            return conflict;
        }

        if (DeviceRules.Fault(change.Levels, Topology, FeatureLevel) is { } fault)
        {
            return Refused(OutcomeCode.Malformed, $"the fencing topology can't be changed: {fault}");
        }

        if (Topology.Entries.SequenceEqual(change.Levels))
        {
            return Accepted(Topology.Version);
        }

        Topology.Replace([.. change.Levels.Select(level => level.Clone())], _applying.Value, change.Who, _applyingAtUnixMs);
        EmitDevices("", removed: false, change.Who);
        return Accepted(_applying.Value);
    }

    /// <summary>What is said of a device's former version, or of nodes and devices that are gone, counts for nothing: the reporter will probe again.</summary>
    private CommandOutcome ApplyPathReport(PathReport report)
    {
        NodeId reporter = new(report.Node);
        if (FindNode(reporter) is not { } node)
        {
            return UnknownNode(report.Node);
        }

        if (!IsStillUp(reporter, new Incarnation(report.Incarnation)))
        {
            return Refused(OutcomeCode.Stale, $"incarnation {report.Incarnation} of {node.Name} has ended, so its probe results no longer count");
        }

        string? fault = report.Paths.Count > DeviceRules.MaxPathsInAReport
            ? $"it covers {report.Paths.Count} paths; report at most {DeviceRules.MaxPathsInAReport} at once"
            : DeviceRules.Fault(report.Identities) ?? report.Paths.Select(DeviceRules.Fault).FirstOrDefault(each => each is not null);
        if (fault is not null)
        {
            return Refused(OutcomeCode.Malformed, $"the report of {node.Name} about its fencing paths was refused: {fault}");
        }

        if (report.Identities.Count > 0)
        {
            node.Identities = [.. report.Identities];
        }

        ulong taken = 0;
        foreach (PathState path in report.Paths)
        {
            bool isPresent = Topology.FindDevice(path.Device) is { } device
                && (device.Version == path.DeviceVersion || Breaks(MembershipMutations.CountStalePaths));
            if (isPresent && FindNode(path.Target) is { } target)
            {
                _paths.Put(new PathRecord(path.Device, target.Id, reporter, node.Incarnation, path.Clone(), _applyingAtUnixMs));
                taken++;
            }
        }

        Topology.ForgetListed();
        return Accepted(taken);
    }

    private CommandOutcome? Conflict(string what, ulong present, ulong? basedOn, string? who)
    {
        if (basedOn is not { } wanted || wanted == present)
        {
            return null;
        }

        string found = present == 0 ? "there is none" : $"version {present}, by {who}, is in force";
        string from = wanted == 0 ? "as a new one" : $"from version {wanted}";
        return Refused(OutcomeCode.Conflict, $"{what} was to be changed {from}, but {found}; read it and try again");
    }

    private void EmitDevices(string device, bool removed, string who) => Emit(new ClusterEvent
    {
        DevicesChanged = new DevicesChangedEvent { Device = device, Version = _applying.Value, Removed = removed, Who = who },
    });

    private string DeviceNames() => Topology.Devices.Count == 0 ? "none" : string.Join(", ", Topology.Devices.Select(device => device.Name));
}
