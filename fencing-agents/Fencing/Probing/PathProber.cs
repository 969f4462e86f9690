using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>
/// Finds out all the time which paths would work now, without effect on any target: each path of each device is probed in turn, at its own pace, never while an action is
/// at the device. Safe for concurrent calls.
/// </summary>
public sealed class PathProber
{
    private static readonly TimeSpan s_shortestSleep = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_longestSleep = TimeSpan.FromHours(1);

    private readonly FenceDeviceSet _devices;
    private readonly ProberOptions _options;
    private readonly ProbeSchedule _schedule;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly SortedDictionary<(string Device, string Target), PathFinding> _findings = [];
    private readonly DeviceLists _lists;
    private IReadOnlyDictionary<string, ProbeShare>? _shares;
    private IReadOnlyList<FenceNode> _nodes = [];
    private Func<string, string, TimeSpan>? _granted;
    private string _self = "";
    private int _running;
    private TaskCompletionSource _changed = NewChange();

    /// <summary>A prober of these devices; <see cref="RunAsync"/> starts it.</summary>
    /// <param name="devices">The devices.</param>
    /// <param name="options">How they are probed.</param>
    /// <param name="time">The clock.</param>
    /// <param name="chance">Draws a number from 0 to 1; null for the usual.</param>
    public PathProber(FenceDeviceSet devices, ProberOptions options, TimeProvider time, Func<double>? chance = null)
    {
        _devices = devices;
        _options = options;
        _time = time;
        _lists = new DeviceLists(devices, options, time, Charge);
        _schedule = new ProbeSchedule(options, chance ?? Random.Shared.NextDouble);
    }

    /// <summary>Told after each probe that changed what is known of a path. Called on the thread pool; must be quick.</summary>
    public event Action<PathFinding>? Changed;

    /// <summary>Judges each probe before it counts; null for none. To be set before the first probe.</summary>
    internal IProbeWitness? Witness { get; set; }

    /// <summary>What is known of each path that was probed, by device and target.</summary>
    public IReadOnlyList<PathFinding> Findings
    {
        get
        {
            lock (_lock)
            {
                return [.. _findings.Values];
            }
        }
    }

    /// <summary>These are the nodes and devices from now on. What is known of paths that are no more, or of a device as it was before, is forgotten.</summary>
    /// <param name="self">This node: it does not probe the paths to itself, as it will never be the one to use them.</param>
    /// <param name="nodes">All nodes.</param>
    /// <param name="members">How many daemons probe.</param>
    /// <param name="every">How often each path is probed, where the device does not say; null: as the options have it.</param>
    /// <param name="usedFor">By device, targets that it is used for although it does not name them itself.</param>
    /// <param name="granted">By device and target, how long an attempt to switch off may take; null when nothing is known of it.</param>
    public void Know(
        string self,
        IReadOnlyList<FenceNode> nodes,
        int members,
        TimeSpan? every = null,
        IReadOnlyDictionary<string, SortedSet<string>>? usedFor = null,
        Func<string, string, TimeSpan>? granted = null) =>
            KnowShares(self, nodes, members, every, usedFor, granted, shares: null);

    /// <summary>With shares, by device, this daemon probes only those, within their budgets.</summary>
    internal void KnowShares(
        string self,
        IReadOnlyList<FenceNode> nodes,
        int members,
        TimeSpan? every,
        IReadOnlyDictionary<string, SortedSet<string>>? usedFor,
        Func<string, string, TimeSpan>? granted,
        IReadOnlyDictionary<string, ProbeShare>? shares)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        var paths = new List<(FencePath, TimeSpan)>();
        lock (_lock)
        {
            // Who lives anew, or says something else of its watchdog, is not known by what was found before.
            var before = _nodes.ToLookup(node => node.Name);
            var renewed = nodes.Where(node => before[node.Name].Any(former => former.SelfFencing != node.SelfFencing))
                .Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
            var told = MachineIdentity.WithoutShared(nodes);
            var hasNewIdentities = !told.SelectMany(node => node.Identities).SequenceEqual(_nodes.SelectMany(node => node.Identities));
            (_self, _nodes, _granted, _shares) = (self, told, granted, shares);
            _devices.Nodes = told;

            // A device that passed while nothing could be compared may now turn out to be another node's.
            foreach (var (key, finding) in _findings.Where(pair => hasNewIdentities && pair.Value.Probe.SeenIdentity.Length > 0).ToArray())
            {
                var judged = IdentityJudge.Identified(finding.Probe, key.Target, told);
                _findings[key] = finding with { Probe = judged, IsSound = judged.IsSound };
                renewed.Add(key.Target);
            }

            foreach (var device in _devices.Devices.Where(device => !device.Disabled))
            {
                var pace = device.ProbeEvery ?? every ?? _options.Every;
                var all = shares is null ? _options.BetweenProbesOfAllMembers * Math.Max(members, 1) : TimeSpan.Zero;
                paths.AddRange(TargetsOf(device, usedFor?.GetValueOrDefault(device.Name)).Select(target => (new FencePath(device.Name, device.Version, target), pace > all ? pace : all)));
            }

            var wanted = paths.Select(path => path.Item1).ToHashSet();
            Forget(finding => !wanted.Contains(finding.Path) && (shares is null || _schedule.Has(finding.Path)
                || _devices.Find(finding.Path.Device)?.Version != finding.Path.DeviceVersion));
            _schedule.Ration(shares?.AsEnumerable() ?? [], Now);
            _schedule.Set(paths, Now);
            foreach (var (path, _) in paths.Where(path => renewed.Contains(path.Item1.Target)))
            {
                _schedule.Hurry(path, Now);
            }

            Change();
        }
    }

    /// <summary>
    /// Forgets old findings outside this daemon's shares, from an operator's probe or an action: nothing renews them.
    /// </summary>
    /// <returns>Whether there were any such findings, old or not.</returns>
    internal bool ExpireUnscheduled(TimeSpan maxAge)
    {
        lock (_lock)
        {
            var any = _shares is not null && _findings.Values.Any(finding => !_schedule.Has(finding.Path));
            Forget(finding => any && !_schedule.Has(finding.Path) && (_time.GetUtcNow() - finding.At).Duration() >= maxAge);
            return any;
        }
    }

    /// <summary>The nodes that devices have listed to this daemon, but that the cluster does not know as their targets.</summary>
    internal FencePath[] NewlyListed()
    {
        lock (_lock)
        {
            return
            [
                .. from device in _devices.Devices
                   let covered = _shares?.GetValueOrDefault(device.Name)?.ListsExcept
                   let list = covered is null ? null : _lists.Of(device)
                   where list is not null
                   from target in ListedTargets.Of(list, _nodes).Keys.Except(covered)
                   select new FencePath(device.Name, device.Version, target),
            ];
        }
    }

    /// <summary>Whether a reading of a path may wait for others, to be published with them.</summary>
    internal bool IsBatched(FencePath path) =>
        _shares?.GetValueOrDefault(path.Device) is { IsBatched: true } share && share.Ranks.ContainsKey(path.Target);

    /// <summary>Fetches a device's list for a plug: with shares few daemons keep it, and after a change none has it.</summary>
    /// <returns>Why the target's plugs are unknown, so that the device must not be called; else null.</returns>
    internal async Task<FenceResult?> RequireListAsync(string name, string target, TimeSpan limit, CancellationToken cancellation)
    {
        if (_devices.Find(name) is not { TargetsListedByDevice: true } device || device.PlugsOf(target).Count > 0)
        {
            return null;
        }

        return await _lists.AwaitAsync(name, limit, cancellation).ConfigureAwait(false) switch
        {
            _ when _devices.Configured(name) is { Trouble: not null } => null,
            { Failure: FenceFailure.None } => null,
            { } when _lists.Of(device)?.Detail == FenceTargetList.Unsupported.Detail => null,
            { } list => FenceResult.Failed(list.Failure, list.Detail),
            _ => FenceResult.Failed(
                FenceFailure.Unreachable, $"Fence device '{name}' did not list its targets in time. Check it."),
        };
    }

    /// <summary>Whether any node has said what its machine is: without that no device can be told to be another one's.</summary>
    public bool KnowsMachines => _nodes.Any(node => node.Identities.Count > 0);

    /// <summary>What is known of a path to a target over a device as it is now; null when it was not probed yet.</summary>
    public PathFinding? FindingOf(string device, string target)
    {
        lock (_lock)
        {
            return _findings.GetValueOrDefault((device, target)) is { } finding && _devices.Find(device)?.Version == finding.Path.DeviceVersion ? finding : null;
        }
    }

    /// <summary>What an action over a device must know of its target's machine.</summary>
    public KnownMachine MachineOf(string device, string target)
    {
        var nodes = _nodes;
        var found = FindingOf(device, target) is { Probe: { Identity: ProbeVerdict.Good } probe } ? probe.SeenIdentity : "";
        return new KnownMachine(
            nodes.FirstOrDefault(node => node.Name == target)?.Identities ?? [],
            found,
            [.. nodes.Where(node => node.Name != target && node.Identities.Count > 0)]);
    }

    /// <summary>Something else than was found before turned out about a path: it is probed soon.</summary>
    public void Hurry(string device, string target)
    {
        lock (_lock)
        {
            if (_devices.Find(device) is { } known)
            {
                _schedule.Hurry(new FencePath(device, known.Version, target), Now);
                Change();
            }
        }
    }

    /// <summary>An action has failed on a path: it is broken until a probe finds otherwise.</summary>
    internal void Failed(FencePath path, FenceResult result)
    {
        Remember(path, FenceProbe.From(result), TimeSpan.Zero);

        // A refused password is not repeated sooner than it must be: controllers lock accounts.
        if (result.Failure != FenceFailure.Authentication)
        {
            Hurry(path.Device, path.Target);
        }
    }

    /// <summary>Probes until it is stopped.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            FencePath? due;
            TimeSpan wait;
            Task changed;
            lock (_lock)
            {
                var now = Now;
                due = _running < _options.AtOnce ? _schedule.Due(now) : null;
                wait = _schedule.Wait(now) ?? s_longestSleep;
                changed = _changed.Task;
                if (due is { } path)
                {
                    _schedule.Begin(path, now);
                    _running++;
                }
            }

            if (due is { } next)
            {
                _ = Task.Run(() => ScheduledAsync(next, cancellation), CancellationToken.None);
                continue;
            }

            // What is due and does not begin waits for the end of another probe, which is a change.
            wait = wait <= TimeSpan.Zero || wait > s_longestSleep ? s_longestSleep : wait > s_shortestSleep ? wait : s_shortestSleep;
            await changed.WaitAsync(wait, _time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Probes one path, after the probe that is under way at its device, and remembers the answer.</summary>
    /// <param name="device">The device's name.</param>
    /// <param name="target">The node's name.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>What is known now; null when there is no such device, or an action is at it.</returns>
    public Task<PathFinding?> ProbeAsync(string device, string target, CancellationToken cancellation) =>
        ProbeAsync(device, target, waits: true, cancellation);

    /// <summary>Unless it waits, the answer is null while another probe is at the device.</summary>
    internal Task<PathFinding?> ProbeAsync(string device, string target, bool waits, CancellationToken cancellation) =>
        _devices.Find(device) is { } known
            ? ProbeAsync(new FencePath(device, known.Version, target), waits, cancellation)
            : Task.FromResult<PathFinding?>(null);

    /// <summary>Asks a device which targets it has.</summary>
    /// <returns>Its answer; null when there is no such device, or an action is at it.</returns>
    public Task<FenceTargetList?> ListAsync(string device, CancellationToken cancellation) =>
        _lists.FetchAsync(device, waits: true, cancellation);

    /// <summary>Asks the devices that say themselves which targets they have, where the answer is missing or too old. <see cref="Know"/> then counts with it.</summary>
    /// <returns>Whether any was asked.</returns>
    public async Task<bool> RefreshListsAsync(CancellationToken cancellation)
    {
        var asked = false;
        foreach (var device in _devices.Devices.Where(device => device is { TargetsListedByDevice: true, Disabled: false }))
        {
            asked |= MayList(device)
                && await _lists.FetchAsync(device.Name, waits: false, cancellation).ConfigureAwait(false) is not null;
        }

        return _lists.TakeNews() || asked;
    }

    private TimeSpan Now => TimeSpan.FromSeconds((double)_time.GetTimestamp() / _time.TimestampFrequency);

    private bool MayList(FenceDevice device)
    {
        lock (_lock)
        {
            return _lists.Of(device, _options.ListLasts) is null && (_shares is null
                || (_schedule.BudgetOf(device.Name) is { Share.ListsExcept: not null } budget
                    && Now >= budget.OpensAt && _lists.Of(device, 2 * budget.Share.Gap) is null));
        }
    }

    private void Charge(string device)
    {
        lock (_lock)
        {
            _schedule.BudgetOf(device)?.Spend(Now);
        }
    }

    private void Forget(Func<PathFinding, bool> condition)
    {
        foreach (var finding in _findings.Values.Where(condition).ToArray())
        {
            _findings.Remove((finding.Path.Device, finding.Path.Target));
        }
    }

    private IEnumerable<string> TargetsOf(FenceDevice device, SortedSet<string>? usedFor)
    {
        var configured = _devices.Configured(device.Name);
        var listed = device.TargetsListedByDevice && _lists.Of(device) is { } list ? ListedTargets.Of(list, _nodes) : null;
        if (_shares is not null)
        {
            return _shares.GetValueOrDefault(device.Name) is { } share
                ? share.Ranks.Keys.Union(
                    listed?.Keys.Where(node => node != _self && share.ListsExcept?.Contains(node) == false) ?? [])
                : [];
        }

        return _nodes
            .Where(node => node.Name != _self
                && (configured?.Matcher.Names(node) == true || usedFor?.Contains(node.Name) == true || listed?.ContainsKey(node.Name) == true))
            .Select(node => node.Name);
    }

    private async Task ScheduledAsync(FencePath path, CancellationToken cancellation)
    {
        PathFinding? finding = null;
        try
        {
            finding = await ProbeAsync(path, waits: false, cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The daemon stops.
        }
        finally
        {
            lock (_lock)
            {
                _running--;
                _schedule.End(path, finding, Now);
                if (_shares is not null && !_schedule.Has(path))
                {
                    Forget(each => each.Path == path);
                }

                Change();
            }
        }
    }

    private static TaskCompletionSource NewChange() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Has the schedule looked at anew. Under the lock.</summary>
    private void Change()
    {
        _changed.TrySetResult();
        _changed = NewChange();
    }

    private async Task<PathFinding?> ProbeAsync(FencePath path, bool waits, CancellationToken cancellation)
    {
        var toList = _devices.Find(path.Device)?.TimeForProbe(_options.Deadline) ?? _options.Deadline;
        var unlisted = await RequireListAsync(path.Device, path.Target, toList, cancellation).ConfigureAwait(false);
        if (_devices.Configured(path.Device) is not { } found)
        {
            return null;
        }

        var configured = _devices.Healed(found);
        var nodes = _nodes;
        var deadline = configured.Device.TimeForProbe(_options.Deadline);
        var target = nodes.FirstOrDefault(node => node.Name == path.Target);
        var (plugs, doubt) = configured.PlugsOf(path.Target, nodes);
        var request = new ProbeRequest(path.Target, deadline)
        {
            Plugs = plugs,
            KnownIdentities = target?.Identities ?? [],
            SelfFencing = target?.SelfFencing,
            OffWithin = _granted is { } granted ? configured.Device.TimeFor(FenceAction.Off, granted(path.Device, path.Target)) : null,
        };
        var took = TimeSpan.Zero;
        var probe = (configured.Trouble ?? doubt) is { } trouble ? ProbeRun.Failed(FenceFailure.Configuration, trouble)
            : unlisted is not null ? FenceProbe.From(unlisted)
            : Witness is { } witness ? await witness.WatchAsync(path, RunAsync, cancellation).ConfigureAwait(false)
            : await RunAsync(readsPower: false).ConfigureAwait(false);
        return probe is null ? null : Remember(path, probe, took);

        async Task<FenceProbe?> RunAsync(bool readsPower)
        {
            var started = Stopwatch.GetTimestamp();
            var answer = await ProbeRun.GuardedAsync(
                configured,
                deadline + ProbeRun.Grace,
                waits,
                (agent, token) => readsPower ? PowerProbe.RunAsync(agent, request, token) : agent.ProbeAsync(request, token),
                ProbeRun.Failed,
                cancellation).ConfigureAwait(false);
            took = Stopwatch.GetElapsedTime(started);
            if (answer is { Power: PowerState.On })
            {
                configured.Stops.Forget(path.Target);
            }

            return answer is null ? null : IdentityJudge.Identified(answer, path.Target, _nodes);
        }
    }

    private PathFinding? Remember(FencePath path, FenceProbe probe, TimeSpan took)
    {
        PathFinding finding;
        bool changed;
        lock (_lock)
        {
            if (_devices.Find(path.Device)?.Version != path.DeviceVersion)
            {
                return null;
            }

            var former = _findings.GetValueOrDefault((path.Device, path.Target));
            finding = PathJudge.Judge(path, probe, former?.Path == path ? former : null, took, _time.GetUtcNow());
            _findings[(path.Device, path.Target)] = finding;
            changed = former?.Path != path || former.IsSound != finding.IsSound || former.Probe.Failure != probe.Failure || former.Probe.SeenIdentity != probe.SeenIdentity;
        }

        if (changed)
        {
            Changed?.Invoke(finding);
        }

        return finding;
    }
}
