namespace Cluster.Fencing.Driver;

/// <summary>
/// The fence devices that this daemon can use, with their probers: those of the cluster, which every daemon knows alike, and those of its own file, which count for targets
/// that no device of the cluster names. The two are kept apart, as they may bear the same names.
/// </summary>
internal sealed class FenceEngine : IAsyncDisposable
{
    private readonly Lock _knowing = new();
    private readonly FenceExecutor _ofFile;
    private readonly FenceExecutor _ofCluster;
    private ulong _known;

    public FenceEngine(FenceAgentRegistry registry, ISecretSource secrets, FenceDeviceSet fileDevices, ProberOptions? probing = null, TimeProvider? time = null)
    {
        Registry = registry;
        Secrets = secrets;
        FileDevices = fileDevices;
        ClusterDevices = new FenceDeviceSet(registry, secrets);
        _ofFile = new FenceExecutor(FileDevices);
        _ofCluster = new FenceExecutor(ClusterDevices);
        FilePaths = new PathProber(FileDevices, probing ?? new ProberOptions(), time ?? TimeProvider.System);
        ClusterPaths = new PathProber(ClusterDevices, probing ?? new ProberOptions(), time ?? TimeProvider.System);
    }

    public FenceAgentRegistry Registry { get; }

    public ISecretSource Secrets { get; }

    public FenceDeviceSet FileDevices { get; }

    public FenceDeviceSet ClusterDevices { get; }

    public PathProber FilePaths { get; }

    public PathProber ClusterPaths { get; }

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
    public async Task<FenceResult> ExecuteAsync(FenceAttempt attempt, CancellationToken cancellation)
    {
        (PathProber paths, FenceExecutor executor) = attempt.Devices.Count > 0 ? (ClusterPaths, _ofCluster) : (FilePaths, _ofFile);
        IReadOnlyList<string> devices = DevicesOf(attempt);
        (FenceAttempt left, FenceResult? wrong) = await new WrongMachineCheck(paths).RunAsync(attempt, devices, cancellation).ConfigureAwait(false);
        if (wrong is not null)
        {
            return wrong;
        }

        FenceResult result = await executor.ExecuteAsync(left, cancellation).ConfigureAwait(false);
        if (result.Failure == FenceFailure.WrongTarget)
        {
            // The probes had found otherwise: readiness is to say so soon.
            foreach (string device in devices)
            {
                paths.Hurry(device, attempt.Target);
            }
        }

        return result;
    }

    /// <summary>The names of the devices that an attempt uses.</summary>
    public IReadOnlyList<string> DevicesOf(FenceAttempt attempt) =>
        attempt.Devices.Count > 0 ? attempt.Devices : _ofFile.DeviceNames(attempt.Target, attempt.Level);

    /// <summary>This is what the cluster knows from now on. A view that is older than one that was known already, as one of two requests may bring it, is left out.</summary>
    public void Know(FencingView view)
    {
        lock (_knowing)
        {
            if (view.Applied >= _known)
            {
                _known = view.Applied;
                KnowAlone(view);
            }
        }
    }

    private void KnowAlone(FencingView view)
    {
        ClusterDevices.Apply(view.Devices.Select(device => ReplicatedDevice.Of(device.Config, device.Version, view.Tries)));
        FenceNode[] nodes = [.. view.Targets.Select(target => target.Node)];
        FilePaths.Know(view.Self, nodes, view.Members, view.ProbeEvery, granted: (_, _) => view.AttemptDeadline);
        ClusterPaths.Know(view.Self, nodes, view.Members, view.ProbeEvery, UsedFor(view), (device, target) => GrantedFor(view, device, target));
    }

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
        return together.Max(name => view.FindDevice(name) is { Config: { HasOffTimeoutMs: true } config } ? TimeSpan.FromMilliseconds(config.OffTimeoutMs) : view.AttemptDeadline);
    }

    public async ValueTask DisposeAsync()
    {
        await FileDevices.DisposeAsync().ConfigureAwait(false);
        await ClusterDevices.DisposeAsync().ConfigureAwait(false);
    }
}
