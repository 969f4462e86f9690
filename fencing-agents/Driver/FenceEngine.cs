using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;

namespace Cluster.Fencing.Driver;

/// <summary>
/// The fence devices that this daemon can use, with their probers: those of the cluster, which every daemon knows alike, and those of its own file, which count for targets
/// that no device of the cluster names. The two are kept apart, as they may bear the same names.
/// </summary>
internal sealed class FenceEngine : IAsyncDisposable
{
    private readonly Lock _knowing = new();
    private readonly DeviceSource _ofFile;
    private readonly DeviceSource _ofCluster;
    private readonly DeviceInquiry _inquiry = new();
    private readonly FencingViewReader _reader;
    private volatile FencingView? _view;

    public FenceEngine(FenceAgentRegistry registry, ISecretSource secrets, FenceDeviceSet fileDevices, ProberOptions? probing = null, TimeProvider? time = null)
    {
        Registry = registry;
        Secrets = secrets;
        FileDevices = fileDevices;
        ClusterDevices = new FenceDeviceSet(registry, secrets);
        FilePaths = new PathProber(FileDevices, probing ?? new ProberOptions(), time ?? TimeProvider.System);
        ClusterPaths = new PathProber(ClusterDevices, probing ?? new ProberOptions(), time ?? TimeProvider.System);
        _ofFile = new DeviceSource(FileDevices, FilePaths, isFile: true, UnboundOf);
        _ofCluster = new DeviceSource(ClusterDevices, ClusterPaths, isFile: false, UnboundOf);
        _reader = new FencingViewReader(_ofFile.LevelsOf);
    }

    public FenceAgentRegistry Registry { get; }

    public ISecretSource Secrets { get; }

    public FenceDeviceSet FileDevices { get; }

    public FenceDeviceSet ClusterDevices { get; }

    public PathProber FilePaths { get; }

    public PathProber ClusterPaths { get; }

    /// <summary>This node's name; empty before the first <see cref="Know"/>.</summary>
    public string Self => _view?.Self ?? "";

    public Placement Placement { get; init; } = Placement.None;

    /// <summary>The version under which the state knows a device of this daemon's file; 0 if there is none of that name.</summary>
    public ulong FileVersionOf(string device, string target) => _ofFile.KeyOf(device, target)?.Version ?? 0;

    /// <inheritdoc cref="DeviceSource.ReportsOf"/>
    public KnownPath[] FileReportsOf(string device, string target) => _ofFile.ReportsOf(device, target);

    /// <summary>Copies a node's state, or the copy of it on which a dry run works. On the node's loop.</summary>
    public FencingView Read(ClusterNode node, ClusterState state, NodeId self) =>
        (state == node.State ? _reader : new FencingViewReader(_ofFile.LevelsOf)).Read(node, state, self);

    /// <summary>An engine without devices and plug-ins, for a server that is asked about something else.</summary>
    public static FenceEngine Empty()
    {
        var registry = new FenceAgentRegistry([]);
        var secrets = new SecretSource("/");
        return new FenceEngine(registry, secrets, new FenceDeviceSet(registry, secrets));
    }

    /// <summary>
    /// Carries out an attempt: with the cluster's devices that it names, or else with those of this daemon's file. Where a device says that it is another machine's than the target's,
    /// none of the level is asked anything: what it would switch off is the other one, and what it would observe is no evidence.
    /// </summary>
    /// <returns>The result, and the devices whose evidence the core has to judge.</returns>
    public async Task<(FenceResult Result, IReadOnlyList<DeviceUse> Uses)> ExecuteAsync(
        FenceAttempt attempt, TrustCheck? trust, CancellationToken cancellation)
    {
        DeviceSource source = attempt.Devices.Count > 0 ? _ofCluster : _ofFile;
        IReadOnlyList<string> devices = DevicesOf(attempt);
        (FenceAttempt left, FenceResult? wrong) = await new WrongMachineCheck(source.Paths, source.ReportedWrong)
            .RunAsync(attempt, devices, cancellation).ConfigureAwait(false);
        if (wrong is not null)
        {
            return (wrong, []);
        }

        var deadline = new Deadline(left.Deadline);
        FenceLevelResult? refused = trust is null ? null : await trust.RunAsync(source, left, devices, cancellation).ConfigureAwait(false);
        left = left with { Deadline = deadline.Passed ? TimeSpan.FromTicks(1) : deadline.Remaining };
        FenceLevelResult level =
            refused ?? await _inquiry.ExecuteAsync(source, left, devices, cancellation).ConfigureAwait(false);
        foreach ((string name, FenceResult result) in level.ByDevice)
        {
            if (result is { Succeeded: false, Failure: not FenceFailure.NeedsHuman } && source.Devices.Find(name) is { } device)
            {
                source.Paths.Failed(new FencePath(name, device.Version, attempt.Target), result);
            }
        }

        bool isOn = level.ByDevice.Values.All(result => result is { Power: PowerState.On, HasSupplyOff: false });
        FenceResult whole = isOn || attempt.Action != FenceAction.On ? level.Result : level.Result with { Power = PowerState.Unknown };
        return trust is null
            ? (whole, [])
            : (whole, await trust.UsesAfterAsync(source, refused is null ? level : null, cancellation).ConfigureAwait(false));
    }

    /// <inheritdoc cref="IFenceDriver.AskAsync"/>
    public Task<IReadOnlyList<DeviceAnswer>> AskAsync(PowerQuestion question, CancellationToken cancellation) =>
        question.Devices.Count > 0
            ? _inquiry.AskAsync(_ofCluster, question, question.Devices, cancellation)
            : _inquiry.AskAsync(_ofFile, question, _ofFile.Executor.DeviceNames(question.Target, question.Level), cancellation);

    /// <summary>The devices that have received the notice of the target's crash kernel, and are still configured alike.</summary>
    public IReadOnlyList<string> HeardCrash(FenceOrder order)
    {
        DeviceSource source = order.Devices.Count > 0 ? _ofCluster : _ofFile;
        IEnumerable<DeviceKey> heard = order.Sign is { IsCrash: true } sign ? sign.Devices.Select(DeviceKey.Of) : [];
        return [.. heard.Where(key => source.KeyOf(key.Name, order.Target) == key).Select(key => key.Name)];
    }

    /// <summary>From now on probes are compared with what the cluster knows of their targets. Before the first probe.</summary>
    public void Follow(NodeRuntime runtime)
    {
        FilePaths.Witness = new ProbeWitness(_ofFile, runtime, (device, target) =>
            FileDevices.Find(device) is { } found ? [_ofFile.Executor.DeviceNames(target, found.Level)] : []);
        ClusterPaths.Witness = new ProbeWitness(_ofCluster, runtime, (device, target) =>
            (_view?.FindTarget(target)?.Levels ?? []).Select(level => level.Devices).Where(level => level.Contains(device)));
    }

    /// <summary>The names of the devices that an attempt uses.</summary>
    public IReadOnlyList<string> DevicesOf(FenceAttempt attempt) =>
        attempt.Devices.Count > 0 ? attempt.Devices : _ofFile.Executor.DeviceNames(attempt.Target, attempt.Level);

    /// <summary>This is what the cluster knows from now on. A view that is older than one that was known already, as one of two requests may bring it, is left out.</summary>
    public void Know(FencingView view, bool hasNewLists = false)
    {
        lock (_knowing)
        {
            if (_view is var former && view.Applied >= (former?.Applied ?? 0))
            {
                _view = _ofFile.View = _ofCluster.View = view;

                // The reader makes a new plan with every change. A device in trouble gets another try.
                if (view.Plan is not null && view.Plan == former?.Plan && !hasNewLists
                    && view.Devices.All(device => ClusterDevices.TroubleOf(device.Config.Name) is null))
                {
                    return;
                }

                KnowAlone(view);
                foreach (KnownTarget target in view.Targets)
                {
                    ProbeAgain(target, former?.FindTarget(target.Node.Name));
                }
            }
        }
    }

    private string? UnboundOf(string target, IReadOnlyList<string> identities, FenceProbe? probe) =>
        Placement.Doubt(target, MachineName.Of(_view?.FindTarget(target)?.Node), identities, probe);

    private void KnowAlone(FencingView view)
    {
        SortedDictionary<string, SortedSet<string>> usedFor = UsedFor(view);
        ClusterDevices.Apply(
            view.Devices.Select(device => Named(ReplicatedDevice.Of(device.Config, device.Version, view.Tries), usedFor)));
        FenceNode[] nodes = [.. view.Targets.Select(target => MachineName.Without(target.Node))];
        FilePaths.KnowShares(view.Self, nodes, view.Members, view.ProbeEvery, usedFor: null, OfFile, SharesOf(view.FilePlan));
        ClusterPaths.KnowShares(view.Self, nodes, view.Members, view.ProbeEvery, usedFor, OfCluster, SharesOf(view.Plan));

        TimeSpan OfFile(string device, string target) => DeadlineOf(view, FileDevices.Find(device)?.Agent, target);
        TimeSpan OfCluster(string device, string target) => GrantedFor(view, device, target);
    }

    private static Dictionary<string, ProbeShare>? SharesOf(ProbePlan? plan) => plan?.Duties.ToDictionary(
        duty => duty.Device,
        duty => new ProbeShare(duty.Targets.ToDictionary(each => each.Name, each => each.Rank), duty.Gap, duty.Burst, duty.Delay)
        {
            ListsExcept = duty.Lists ? plan.CoveredBy(duty.Device).ToHashSet() : null,
            IsBatched = duty.IsBatched,
        });

    /// <summary>
    /// A device that has only a pattern or labels gets the names of the nodes that it is used for. Without them, an agent that
    /// drives one machine could only take it for the node that it is asked about first.
    /// </summary>
    private static FenceDevice Named(FenceDevice device, SortedDictionary<string, SortedSet<string>> usedFor) =>
        device is { Targets: [], TargetsListedByDevice: false } && usedFor.TryGetValue(device.Name, out SortedSet<string>? nodes)
            ? device with { Targets = [.. nodes] }
            : device;

    /// <summary>Probes soon the paths about which another member has found out something that this one's probe does not show.</summary>
    private void ProbeAgain(KnownTarget target, KnownTarget? former)
    {
        if (ReferenceEquals(target, former))
        {
            return;
        }

        string name = target.Node.Name;
        if (MachineName.Of(target.Node) != MachineName.Of((former ?? target).Node))
        {
            foreach (DeviceSource source in (DeviceSource[])[_ofFile, _ofCluster])
            {
                foreach (FenceDevice device in source.Devices.Devices)
                {
                    source.Paths.Hurry(device.Name, name);
                }
            }
        }

        foreach (DeviceTrust trust in target.Trust.Except(former?.Trust ?? target.Trust))
        {
            PathProber paths = trust.IsOfFile ? FilePaths : ClusterPaths;
            bool isSound = paths.FindingOf(trust.Device, name)?.IsSound == true;
            if (!isSound || trust.Standing != DeviceStanding.StandingSeenOn)
            {
                paths.Hurry(trust.Device, name);
            }
        }

        // The probes of fence_scsi and fence_mpath fail on a node that is not unfenced yet.
        if (name == _view?.Self && target.Trust.Except(former?.Trust ?? target.Trust).Any(each => each.UnfencedIncarnation != 0))
        {
            foreach (FencePath path in ClusterPaths.Findings.Where(each => !each.IsSound).Select(each => each.Path))
            {
                if (_view.FindDevice(path.Device) is { Config.OnRunsOnTarget: true })
                {
                    ClusterPaths.Hurry(path.Device, path.Target);
                }
            }
        }

        Verify(ClusterPaths, target.Paths.Except(former?.Paths ?? target.Paths));
        Verify(FilePaths, target.FilePaths.Except(former?.FilePaths ?? target.FilePaths));

        void Verify(PathProber paths, IEnumerable<KnownPath> news)
        {
            foreach (KnownPath path in news)
            {
                if (path is { Sound: false, Failure: not "authentication" }
                    && (path.Failure == AttemptFailures.NotEnforced || paths.FindingOf(path.Device, name)?.IsSound == true))
                {
                    paths.Hurry(path.Device, name);
                }
            }
        }
    }

    /// <inheritdoc cref="PathProber.NewlyListed"/>
    internal FencePath[] NewlyListed() => ClusterPaths.NewlyListed();

    /// <summary>The findings of this daemon's file, under the versions by which the state knows its devices.</summary>
    public IEnumerable<PathFinding> FileFindings() => FilePaths.Findings.Select(
        each => each with { Path = each.Path with { DeviceVersion = FileVersionOf(each.Path.Device, each.Path.Target) } });

    /// <inheritdoc cref="PathProber.ExpireUnscheduled"/>
    public bool ExpireUnscheduled(TimeSpan maxAge) =>
        FilePaths.ExpireUnscheduled(maxAge) | ClusterPaths.ExpireUnscheduled(maxAge);

    /// <summary>Probes until it is stopped.</summary>
    public Task RunAsync(CancellationToken cancellation) => Task.WhenAll(FilePaths.RunAsync(cancellation), ClusterPaths.RunAsync(cancellation));

    /// <summary>By device, the targets that the topology uses it for: it need not name them itself.</summary>
    public static SortedDictionary<string, SortedSet<string>> UsedFor(FencingView view)
    {
        var used = new SortedDictionary<string, SortedSet<string>>(StringComparer.Ordinal);
        foreach (KnownTarget target in view.Targets)
        {
            foreach (string device in target.Levels.SelectMany(level => level.Devices))
            {
                if (!used.TryGetValue(device, out SortedSet<string>? targets))
                {
                    targets = new SortedSet<string>(StringComparer.Ordinal);
                    used[device] = targets;
                }

                targets.Add(target.Node.Name);
            }
        }

        return used;
    }

    /// <summary>How long an attempt to switch a target off may take that uses a device: as long as the slowest device of the level, as the leader orders it.</summary>
    internal static TimeSpan GrantedFor(FencingView view, string device, string target)
    {
        IReadOnlyList<string> together = view.FindTarget(target)?.Levels.FirstOrDefault(level => level.Devices.Contains(device))?.Devices ?? [device];
        return together.Max(name => view.FindDevice(name) is { Config: { HasOffTimeoutMs: true } config }
            ? TimeSpan.FromMilliseconds(config.OffTimeoutMs) + ExtraFor(view, config.Agent, target)
            : DeadlineOf(view, view.FindDevice(name)?.Config.Agent, target));
    }

    /// <summary>An order's deadline, without the time for a watchdog if its level of the file waits for none.</summary>
    internal TimeSpan DeadlineOf(FenceOrder order) =>
        order.Devices.Count == 0 && _view is { } view && order.Deadline > view.AttemptDeadline
        && view.FindTarget(order.Target)?.ExtraDeadline > TimeSpan.Zero
        && !FileDevices.For(order.Target, order.Level).Any(device => SelfFencingDeadline.AppliesTo(device.Agent))
            ? view.AttemptDeadline
            : order.Deadline;

    private static TimeSpan DeadlineOf(FencingView view, string? agent, string target) =>
        view.AttemptDeadline + ExtraFor(view, agent, target);

    private static TimeSpan ExtraFor(FencingView view, string? agent, string target) =>
        SelfFencingDeadline.AppliesTo(agent) && view.FindTarget(target) is { } known ? known.ExtraDeadline : TimeSpan.Zero;

    public async ValueTask DisposeAsync()
    {
        await FileDevices.DisposeAsync().ConfigureAwait(false);
        await ClusterDevices.DisposeAsync().ConfigureAwait(false);
    }
}
