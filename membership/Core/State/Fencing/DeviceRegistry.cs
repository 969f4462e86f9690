using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Fence devices, their topology, and what members report of their paths.</summary>
internal sealed class DeviceRegistry
{
    private readonly FencePaths _paths = new();
    private readonly FencePaths _filePaths = new();

    // A report shows that a device lists a node. That must outlast the node's few probers, which may fail together with it.
    private readonly FencePaths _listed = new();
    private readonly StateContext _context;
    private readonly NodeTable _nodes;

    public DeviceRegistry(StateContext context, NodeTable nodes)
    {
        _context = context;
        _nodes = nodes;
        Topology = new FenceTopology(
            (device, node) => _paths.Knows(device, node) || _listed.Knows(device, node), context.StaleTargets, context.Mutations);
        Readiness = new ReadinessTable(context, nodes, Topology, _paths, _filePaths);
        Trust = new TrustTable(context, nodes, Readiness, Topology);
    }

    public ReadinessTable Readiness { get; }

    public TrustTable Trust { get; }

    public FenceTopology Topology { get; }

    public IEnumerable<PathRecord> PathsTo(NodeId target) => _paths.About(target);

    public PathRecord[] FilePathsTo(NodeId target) => _filePaths.About(target);

    public ulong PathsVersion => _paths.Version + _filePaths.Version;

    public CommandOutcome Configure(DeviceConfigure change)
    {
        if (change.Device is not { } device || change.Who.Length == 0)
        {
            return _context.Refused(
                OutcomeCode.Malformed, "configuring a fence device needs the device and the requester's name; give both");
        }

        if (DeviceRules.Fault(device, _context.FeatureLevel) is { } fault)
        {
            return _context.Refused(OutcomeCode.Malformed, $"fence device '{device.Name}' can't be configured: {fault}");
        }

        FenceDeviceRecord? present = Topology.FindDevice(device.Name);
        ulong? basedOn = change.HasBasedOn ? change.BasedOn : null;
        if (Conflict($"fence device {device.Name}", present?.Version ?? 0, basedOn, present?.Who) is { } conflict)
        {
            return conflict;
        }

        // One that was found to switch another machine may have been fixed by moving a cable.
        if (present is { Disproved.Count: 0 } && present.Config.Equals(device) && !Trust.IsDisprovedForAny(present))
        {
            return _context.Accepted(present.Version);
        }

        if (present is null && Topology.Devices.Count >= DeviceRules.MaxDevices)
        {
            return _context.Refused(
                OutcomeCode.WrongState, $"the limit of {Topology.Devices.Count} fence devices is reached; remove one first");
        }

        Topology.Put(new FenceDeviceRecord(device.Clone(), _context.Index.Value, change.Who, _context.AtUnixMs));
        if (present is not null)
        {
            Trust.Carry(present, Topology.FindDevice(device.Name));
            DropPathsOfFormerVersion(device.Name);
        }

        EmitDevices(device.Name, removed: false, change.Who);
        return _context.Accepted(_context.Index.Value);
    }

    public CommandOutcome Remove(DeviceRemove change)
    {
        if (change.Who.Length == 0)
        {
            return _context.Refused(OutcomeCode.Malformed, $"removing fence device '{change.Name}' needs the requester's name");
        }

        if (Topology.FindDevice(change.Name) is not { } present)
        {
            return _context.Refused(
                OutcomeCode.NotFound, $"there is no fence device '{change.Name}'; the configured ones are {DeviceNames()}");
        }

        ulong? basedOn = change.HasBasedOn ? change.BasedOn : null;
        if (Conflict($"fence device {present.Name}", present.Version, basedOn, present.Who) is { } conflict)
        {
            return conflict;
        }

        int level = Topology.Entries.FirstOrDefault(entry => entry.Devices.Contains(present.Name))?.Level ?? 0;
        if (level > 0)
        {
            return _context.Refused(
                OutcomeCode.WrongState,
                $"fence device {present.Name} can't be removed: the topology names it at level {level}; "
                + "take it out of the topology first");
        }

        Topology.Remove(present.Name);
        Trust.Carry(present, null);
        DropPathsOf(present.Name);
        EmitDevices(present.Name, removed: true, change.Who);
        return _context.Accepted(_context.Index.Value);
    }

    public CommandOutcome ConfigureTopology(TopologyConfigure change)
    {
        if (change.Who.Length == 0)
        {
            return _context.Refused(OutcomeCode.Malformed, "changing the fencing topology needs the requester's name");
        }

        ulong? basedOn = change.HasBasedOn ? change.BasedOn : null;
        if (Conflict("the fencing topology", Topology.Version, basedOn, Topology.Who) is { } conflict)
        {
            return conflict;
        }

        if (DeviceRules.Fault(change.Levels, Topology, _context.FeatureLevel) is { } fault)
        {
            return _context.Refused(OutcomeCode.Malformed, $"the fencing topology can't be changed: {fault}");
        }

        if (Topology.Entries.SequenceEqual(change.Levels))
        {
            return _context.Accepted(Topology.Version);
        }

        Topology.Replace([.. change.Levels.Select(level => level.Clone())], _context.Index.Value, change.Who, _context.AtUnixMs);
        EmitDevices("", removed: false, change.Who);
        return _context.Accepted(_context.Index.Value);
    }

    /// <summary>
    /// What is said of a device's former version, or of nodes and devices that are gone, counts for nothing: the reporter will
    /// probe again.
    /// </summary>
    public CommandOutcome ReportPaths(PathReport report)
    {
        // What a device has shown stays true when its reporter is gone.
        bool hasPlans = _context.FeatureLevel >= FeatureLevels.Tolerance;
        Trust.TakeNotes(hasPlans ? report.Notes : []);
        NodeId reporter = new(report.Node);
        if (_nodes.Find(reporter) is not { } node)
        {
            return _nodes.RefuseUnknown(report.Node);
        }

        if (!_nodes.IsStillUp(reporter, new Incarnation(report.Incarnation)))
        {
            return _context.Refused(
                OutcomeCode.Stale,
                $"incarnation {report.Incarnation} of {node.Name} has ended, so its probe results no longer count");
        }

        string? fault = report.Paths.Count > DeviceRules.MaxPathsInAReport
            ? $"it covers {report.Paths.Count} paths; report at most {DeviceRules.MaxPathsInAReport} at once"
            : DeviceRules.Fault(report.Identities)
                ?? report.Paths.Select(DeviceRules.Fault).FirstOrDefault(each => each is not null);
        if (fault is not null)
        {
            return _context.Refused(
                OutcomeCode.Malformed, $"the report of {node.Name} about its fencing paths was refused: {fault}");
        }

        if (report.Identities.Count > 0)
        {
            node.Identities = [.. report.Identities];
        }

        ulong taken = 0;
        foreach (PathState path in report.Paths)
        {
            FenceDeviceRecord? device = Topology.FindDevice(path.Device);
            bool isPresent = device?.Version == path.DeviceVersion;
            if (Mutants.IsOn(_context.Mutations, MembershipMutations.CountStalePaths))
            {
                isPresent = device is not null;
            }

            bool isOfFile = hasPlans && path.IsOfFile;
            if ((isPresent || isOfFile) && _nodes.Find(path.Target) is { } target)
            {
                PathRecord record = new(path.Device, target.Id, reporter, node.Incarnation, path.Clone(), _context.AtUnixMs);
                (isOfFile ? _filePaths : _paths).Put(record);
                if (!isOfFile)
                {
                    NoteListed(record);
                }

                taken++;
            }
        }

        return _context.Accepted(taken);
    }

    /// <summary>A member that is gone can carry out nothing; its next incarnation finds out again.</summary>
    public void DropPathsOfTheDead()
    {
        if (Mutants.IsOn(_context.Mutations, MembershipMutations.CountStalePaths))
        {
            return;
        }

        _filePaths.DropOfEnded(_nodes);
        foreach (PathRecord path in _paths.DropOfEnded(_nodes))
        {
            _context.StaleTargets.Add(path.State.Target);
            NoteListed(path);
        }
    }

    public void DropPathsOfTheRemoved()
    {
        _paths.Drop(path => _nodes.Find(path.Target) is null || _nodes.Find(path.Reporter) is null).ForEach(NoteListed);
        _filePaths.Drop(path => _nodes.Find(path.Target) is null || !ProbePlan.Applies(_context.FeatureLevel, _nodes.All.Count));
        _listed.Drop(path => _nodes.Find(path.Target) is null);
        Readiness.ForgetReadinessOfTheRemoved();
        Topology.Forget();
    }

    public void Save(SavedState saved)
    {
        saved.Devices.AddRange(Topology.Devices.Select(SavedFencing.Of));
        saved.Topology = SavedFencing.Of(Topology);
        saved.Paths.AddRange(_paths.All.Concat(_filePaths.All).Concat(_listed.All).Select(SavedFencing.Of));
    }

    /// <summary>After the nodes and the feature level: what is derived from them is made here.</summary>
    public void Restore(SavedState saved)
    {
        Topology.Clear();
        _paths.Clear();
        _filePaths.Clear();
        _listed.Clear();
        foreach (SavedDevice device in saved.Devices)
        {
            Topology.Put(SavedFencing.ToDevice(device));
        }

        if (saved.Topology is { } topology)
        {
            Topology.Replace([.. topology.Levels], topology.Version, topology.Who, topology.ChangedAtUnixMs);
        }

        foreach (SavedPath path in saved.Paths)
        {
            NodeRecord? target = _nodes.Find(path.Path.Target);
            Invariant.Check(target is not null, "a path that was saved leads to a node that was saved");
            FencePaths table = path.Reporter == 0 ? _listed : path.Path.IsOfFile ? _filePaths : _paths;
            table.Put(SavedFencing.ToPath(path, target!.Id));
        }

        Readiness.Derive();
    }

    private void DropPathsOfFormerVersion(string device)
    {
        if (Mutants.IsOn(_context.Mutations, MembershipMutations.CountStalePaths))
        {
            return;
        }

        DropPathsOf(device);
    }

    private void DropPathsOf(string device)
    {
        // A changed device that lists its targets stays in the levels that it was in, or the other supply alone would count.
        bool stillLists = Topology.FindDevice(device) is { Matcher.ListedByDevice: true };
        _listed.Drop(path => path.Device == device && !stillLists);
        foreach (PathRecord path in _paths.Drop(path => path.Device == device))
        {
            _context.StaleTargets.Add(path.State.Target);
            NoteListed(path);
        }
    }

    /// <summary>A report has come or gone.</summary>
    private void NoteListed(PathRecord path)
    {
        if (Topology.FindDevice(path.Device) is { Matcher.ListedByDevice: true })
        {
            bool isKept = _context.FeatureLevel >= FeatureLevels.Tolerance && !_paths.Knows(path.Device, path.Target);
            PathState mark = new() { Device = path.Device, Target = path.State.Target };
            mark.Verdict = isKept ? PathVerdict.PathSound : PathVerdict.PathUnknown;
            _listed.Put(new PathRecord(path.Device, path.Target, NodeId.None, Incarnation.None, mark, 0));
            Topology.Forget(path.State.Target);
        }
    }

    private CommandOutcome? Conflict(string what, ulong present, ulong? basedOn, string? who)
    {
        if (basedOn is not { } wanted || wanted == present)
        {
            return null;
        }

        string found = present == 0 ? "there is none" : $"version {present}, by {who}, is in force";
        string from = wanted == 0 ? "as a new one" : $"from version {wanted}";
        return _context.Refused(OutcomeCode.Conflict, $"{what} was to be changed {from}, but {found}; read it and try again");
    }

    private void EmitDevices(string device, bool removed, string who) => _context.Emit(new ClusterEvent
    {
        DevicesChanged = new DevicesChangedEvent
        {
            Device = device,
            Version = _context.Index.Value,
            Removed = removed,
            Who = who,
        },
    });

    private string DeviceNames() =>
        Topology.Devices.Count == 0 ? "none" : string.Join(", ", Topology.Devices.Select(device => device.Name));
}
