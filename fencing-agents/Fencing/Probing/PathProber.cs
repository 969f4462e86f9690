using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>
/// Finds out all the time which paths would work now, without effect on any target: each path of each device is probed in turn, at its own pace, never while an action is
/// at the device. Safe for concurrent calls.
/// </summary>
public sealed class PathProber
{
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_shortestSleep = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_longestSleep = TimeSpan.FromHours(1);

    private readonly FenceDeviceSet _devices;
    private readonly ProberOptions _options;
    private readonly ProbeSchedule _schedule;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly SortedDictionary<(string Device, string Target), PathFinding> _findings = [];
    private readonly Dictionary<string, (ulong Version, FenceTargetList List, long At)> _lists = new(StringComparer.Ordinal);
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
        Func<string, string, TimeSpan>? granted = null)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        var paths = new List<(FencePath, TimeSpan)>();
        lock (_lock)
        {
            // Who lives anew, or says something else of its watchdog, is not known by what was found before.
            var renewed = nodes.Where(node => _nodes.Any(former => former.Name == node.Name && former.SelfFencing != node.SelfFencing)).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
            var told = MachineIdentity.WithoutShared(nodes);
            var hasNewIdentities = !told.SelectMany(node => node.Identities).SequenceEqual(_nodes.SelectMany(node => node.Identities));
            (_self, _nodes, _granted) = (self, told, granted);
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
                var all = _options.BetweenProbesOfAllMembers * Math.Max(members, 1);
                paths.AddRange(TargetsOf(device, usedFor?.GetValueOrDefault(device.Name)).Select(target => (new FencePath(device.Name, device.Version, target), pace > all ? pace : all)));
            }

            var wanted = paths.Select(path => path.Item1).ToHashSet();
            foreach (var key in _findings.Where(pair => !wanted.Contains(pair.Value.Path)).Select(pair => pair.Key).ToArray())
            {
                _findings.Remove(key);
            }

            _schedule.Set(paths, Now);
            foreach (var (path, _) in paths.Where(path => renewed.Contains(path.Item1.Target)))
            {
                _schedule.Hurry(path, Now);
            }

            Change();
        }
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
                    _schedule.Begin(path);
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
        ListAsync(device, waits: true, cancellation);

    private async Task<FenceTargetList?> ListAsync(string device, bool waits, CancellationToken cancellation)
    {
        if (_devices.Configured(device) is not { } found)
        {
            return null;
        }

        var configured = _devices.Healed(found);
        if (configured.Trouble is { } trouble)
        {
            return new FenceTargetList([], FenceFailure.Configuration, trouble);
        }

        var deadline = configured.Device.TimeFor(FenceAction.Monitor, _options.Deadline);
        var list = await ProbeRun.GuardedAsync(
            configured,
            deadline + s_grace,
            waits,
            (agent, token) => agent.ListAsync(deadline, token),
            (failure, detail) => new FenceTargetList([], failure, detail),
            cancellation).ConfigureAwait(false);
        if (list is not null)
        {
            lock (_lock)
            {
                // A device that does not answer has its targets still.
                var kept = list.Failure != FenceFailure.None && _lists.TryGetValue(device, out var known) && known.Version == configured.Device.Version ? known.List : list;
                configured.Listed = kept;
                _lists[device] = (configured.Device.Version, kept, _time.GetTimestamp());
            }
        }

        return list;
    }

    /// <summary>Asks the devices that say themselves which targets they have, where the answer is missing or too old. <see cref="Know"/> then counts with it.</summary>
    /// <returns>Whether any was asked.</returns>
    public async Task<bool> RefreshListsAsync(CancellationToken cancellation)
    {
        var asked = false;
        foreach (var device in _devices.Devices.Where(device => device is { TargetsListedByDevice: true, Disabled: false }))
        {
            bool fresh;
            lock (_lock)
            {
                fresh = _lists.TryGetValue(device.Name, out var known) && known.Version == device.Version && _time.GetElapsedTime(known.At) < _options.ListLasts;
            }

            if (!fresh)
            {
                asked |= await ListAsync(device.Name, waits: false, cancellation).ConfigureAwait(false) is not null;
            }
        }

        return asked;
    }

    private TimeSpan Now => TimeSpan.FromSeconds((double)_time.GetTimestamp() / _time.TimestampFrequency);

    private IEnumerable<string> TargetsOf(FenceDevice device, SortedSet<string>? usedFor)
    {
        var configured = _devices.Configured(device.Name);
        var listed = device.TargetsListedByDevice && _lists.TryGetValue(device.Name, out var known) && known.Version == device.Version
            ? ListedTargets.Of(known.List, _nodes)
            : null;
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
        if (_devices.Configured(path.Device) is not { } found)
        {
            return null;
        }

        var configured = _devices.Healed(found);
        var nodes = _nodes;
        var deadline = configured.Device.TimeFor(FenceAction.Monitor, _options.Deadline);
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
            : Witness is { } witness ? await witness.WatchAsync(path, RunAsync, cancellation).ConfigureAwait(false)
            : await RunAsync(readsPower: false).ConfigureAwait(false);
        return probe is null ? null : Remember(path, probe, took);

        async Task<FenceProbe?> RunAsync(bool readsPower)
        {
            var started = Stopwatch.GetTimestamp();
            var answer = await ProbeRun.GuardedAsync(
                configured,
                deadline + s_grace,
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
