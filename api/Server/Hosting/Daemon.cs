using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Telemetry;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Fencing.PlugIns;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <summary>One node: its fence devices, its runtime and its API, put together from the configuration.</summary>
internal sealed partial class Daemon : IAsyncDisposable
{
    private readonly DaemonConfiguration _configuration;
    private readonly FenceEngine _fencing;
    private readonly DeviceLevels _levels;
    private readonly FencePolicy _policy;
    private readonly JoinMaterial _material;
    private readonly ApiCredentials _credentials;
    private readonly GuardMeans _means;
    private readonly PlugInProcess? _plugIns;
    private readonly PodEnvironment _pod;
    private Task? _fencingEnded;

    private Daemon(
        DaemonConfiguration configuration,
        ApiCredentials credentials,
        FenceEngine fencing,
        PlugInProcess? plugIns,
        GuardMeans means,
        PodEnvironment pod)
    {
        _pod = pod;
        (_credentials, _plugIns, _means) = (credentials, plugIns, means);
        _configuration = configuration;
        _parts = new(configuration.Self.Name);
        _fencing = fencing;
        _levels = new DeviceLevels(fencing.FileDevices);
        _levels.Know(configuration.Nodes.Select(node => (new NodeId(node.Id), node.Name)));
        _policy = configuration.Fencing with { Levels = _levels };
        _material = new JoinMaterial(configuration.PeerTls?.Authority, configuration.AuthorityKey) { Fencing = OwnFencing.Of(configuration) };
    }

    /// <summary>Tries the certificates and makes the fence devices; starts nothing.</summary>
    /// <exception cref="ConfigurationException">
    /// A fence device is not configured as its plug-in needs, or the certificates can't be used.
    /// </exception>
    public static Daemon Create(DaemonConfiguration configuration) => Create(configuration, GuardMeans.Machine);

    /// <inheritdoc cref="Create(DaemonConfiguration)"/>
    /// <param name="configuration">The configuration.</param>
    /// <param name="means">What stands for the machine.</param>
    internal static Daemon Create(DaemonConfiguration configuration, GuardMeans means)
    {
        TryCertificates(configuration);
        ApiCredentials credentials = LoadCredentials(configuration);
        PodEnvironment pod = PodEnvironment.Read(Environment.GetEnvironmentVariable, configuration.Placement);
        PlugInProcess? plugIns = null;
        try
        {
            plugIns = configuration.PlugIns is { } folder ? PlugInProcess.StartAsync(new PlugInOptions(folder)).GetAwaiter().GetResult() : null;
            FenceAgentRegistry registry = FencePlugIns.With(configuration.Cluster, configuration.Self.Name, plugIns?.PlugIns ?? []);
            var secrets = new SecretSource(configuration.BaseDirectory);
            FenceDeviceSet devices = CreateDevices(configuration, registry, secrets);
            var fencing = new FenceEngine(registry, secrets, devices) { Placement = pod.Placement };
            return new Daemon(configuration, credentials, fencing, plugIns, means, pod);
        }
        catch (FenceConfigurationException error)
        {
            plugIns?.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw new ConfigurationException(string.Join('\n', error.Findings.Count > 0
                ? error.Findings.Select(finding => Placed(configuration, finding.Device, finding.Text))
                : error.Message.Split('\n').Select(line => Placed(configuration, null, line))));
        }
    }

    /// <summary>Runs the node until a signal ends it, in order: the runtime leaves the cluster while the API still answers, then the API ends.</summary>
    /// <param name="serving">Called when everything serves, with the API's addresses.</param>
    /// <param name="stop">Ends the node.</param>
    /// <param name="hurry">Cuts the farewell short: the cluster will declare the node down.</param>
    /// <returns>True when the node left in good order, was no member, or stays one for <c>--hand-over</c>; false when the cluster will declare it down and fence it, unless it has <see cref="HandedOver"/>.</returns>
    public async Task<bool> RunAsync(Action<IReadOnlyCollection<string>> serving, Task stop, CancellationToken hurry)
    {
        using ServiceStatus manager = ServiceStatus.Take();
        return await StartAndServeAsync(manager, armed: null, serving, stop, hurry).ConfigureAwait(false);
    }

    /// <remarks>A watchdog that the trial of a reload has <paramref name="armed"/> stays that daemon's to dispose.</remarks>
    private async Task<bool> StartAndServeAsync(
        ServiceStatus manager, NodeGuard? armed, Action<IReadOnlyCollection<string>> serving, Task stop, CancellationToken hurry)
    {
        using var levels = new LogLevelSwitch(_configuration.LogLevel, TimeProvider.System);
        ILoggerFactory opened = OpenLog(levels, out Exporting? collector);
        using Exporting? exporting = collector;
        using ILoggerFactory loggers = opened;
        ILogger log = loggers.CreateLogger<Daemon>();
        WatchTelemetry(exporting);
        Announce(loggers, log);
        NodeGuard? guard = armed;
        try
        {
            if (!await AwaitPrerequisitesAsync(manager, log, stop).ConfigureAwait(false))
            {
                return true;
            }

            // Before anything is promised to the others: a socket that is taken then costs nothing but this start.
            using ListenSockets sockets = ListenSockets.Open(_configuration.Api);
            RequireChangedAddress(sockets);
            _parts.Watch(AttentionCauses.ApiNotListening, () => sockets.TcpTrouble);
            using IDisposable names = DeviceHosts.Keep(_fencing);
            using var meters = new FenceMeters(_fencing);
            var driver = new FenceDriver(_fencing, meters, loggers.CreateLogger(FenceDriver.LogCategory)) { Cluster = _configuration.Cluster };
            string? bootId = Environment.GetEnvironmentVariable(BootIdVariable) is { Length: > 0 } given ? given : null;
            guard ??= NodeGuard.Arm(_configuration, _means, bootId, loggers);
            var restarter = new Restarter(_configuration, guard, _means.ReadNextVersion, log);
            await using NodeRuntime runtime = await StartAsync(guard, Options(bootId, guard, restarter, driver, log), driver, loggers, hurry).ConfigureAwait(false);
            await RequireLeaseAsync(runtime, guard, stop).ConfigureAwait(false);
            _former = null;
            try
            {
                return await ServeAsync(runtime, guard, restarter, exporting, sockets, levels, loggers, manager, serving, stop, hurry).ConfigureAwait(false);
            }
            catch when (!HandedOver.IsCompleted)
            {
                // Whatever keeps it from serving is no reason to have the node fenced, or its machine reset.
                bool left = await runtime.StopAsync(hurry).ConfigureAwait(false);
                guard?.Stop(inOrder: left);
                throw;
            }
        }
        catch (Exception error) when (_former is { } former && error is not OperationCanceledException)
        {
            await EndFencingAsync().ConfigureAwait(false);
            await using Daemon fallback = CreateFallback(former, error, _means);
            (fallback._handedOver, _fallback) = (_handedOver, fallback);
            return await fallback.StartAndServeAsync(manager, guard, serving, stop, hurry).ConfigureAwait(false);
        }
        finally
        {
            if (armed is null)
            {
                guard?.Dispose();
            }
        }
    }

    /// <summary>Logs what is worth a look in the configuration.</summary>
    private void Announce(ILoggerFactory loggers, ILogger log)
    {
        if (_reloadFailure is { } failure)
        {
            LogReloadFailed(log, failure.Message);
        }

        _plugIns?.LogTo(loggers.CreateLogger<PlugInProcess>());
        foreach ((string key, string why, string consequence) in MissingSecrets())
        {
            LogSecretMissing(log, key, why, consequence);
        }

        if (_configuration.Api.AllowPlainRemote)
        {
            LogPlainRemote(log, _configuration.Api.Listen.ToString());
        }

        foreach (NodeEntry node in _configuration.Nodes.Where(node => _fencing.FileDevices.Levels(node.Name).Count == 0))
        {
            LogNoDevice(log, node.Name);
        }

        foreach (FenceDevice device in _configuration.Devices)
        {
            foreach (string target in device.Targets.Where(target => _configuration.Nodes.All(node => node.Name != target)))
            {
                LogTargetToCome(log, device.Name, target);
            }
        }
    }

    /// <summary>A start that fails has held nothing: the machine is not reset for it.</summary>
    private async Task<NodeRuntime> StartAsync(NodeGuard? guard, NodeRuntimeOptions options, IFenceDriver driver, ILoggerFactory loggers, CancellationToken hurry)
    {
        try
        {
            return await NodeRuntime.StartAsync(options, driver, loggers, hurry).ConfigureAwait(false);
        }
        catch when (_former is null)
        {
            guard?.StartFailed();
            throw;
        }
    }

    public ValueTask DisposeAsync() => new(EndFencingAsync());

    private Task EndFencingAsync() => _fencingEnded ??= DisposeFencingAsync();

    private async Task DisposeFencingAsync()
    {
        await _fencing.DisposeAsync().ConfigureAwait(false);
        if (_plugIns is not null)
        {
            await _plugIns.DisposeAsync().ConfigureAwait(false);
        }
    }

    private NodeRuntimeOptions Options(string? bootId, NodeGuard? guard, Restarter restarter, FenceDriver driver, ILogger log) => new()
    {
        ClusterId = _configuration.Cluster,
        Self = new NodeId(_configuration.Self.Id),
        Nodes = [.. _configuration.Nodes.Select(node => new NodePeer(new NodeId(node.Id), node.Name, node.Addresses))],
        IsFounder = _configuration.IsFounder,
        HasWorkload = _configuration.Kubernetes is not null,
        Releasers = _configuration.Kubernetes?.Fencers ?? [],
        Arbiters = [.. _configuration.Nodes.Where(node => node.IsArbiter).Select(node => new NodeId(node.Id))],
        AbsentFounders = [.. _configuration.Nodes.Where(node => node.IsAbsent).Select(node => new NodeId(node.Id))],
        DataDirectory = _configuration.DataDirectory,
        Engine = _configuration.Engine,
        PeerTls = _configuration.PeerTls,
        MemberSocketPath = _configuration.MemberSocket,
        Timing = _configuration.Timing,
        Fencing = _policy,
        Quorum = _configuration.Quorum,
        Groups = _configuration.Groups,
        Limits = _configuration.Limits,
        Compaction = _configuration.Log.Compaction,
        LogSegmentBytes = _configuration.Log.SegmentBytes,
        ApiUrl = _configuration.Api.Advertise.ToString().TrimEnd('/'),
        Kubelet = _configuration.Kubelet,
        ServiceTimeout = AbandonedServices.TimeoutOf,
        BootId = bootId,
        Identities = Identities(),
        SelfFencing = guard?.Promise ?? TimeSpan.Zero,
        IsGuarded = guard is not null,
        RestartInPlace = restarter.AskAsync,
        RestartGrace = _configuration.RestartGrace,
        HandsOver = _configuration.HandsOver,
        StopSocketPath = _configuration.StopSocket,
        BeforeStart = runtime =>
        {
            if (_configuration.MemberGroup is { } group)
            {
                MemberSocketAccess.Grant(_configuration.MemberSocket, group, log);
            }

            guard?.Follow(runtime);
            restarter.Follow(runtime);
            driver.Follow(runtime, new NodeId(_configuration.Self.Id));
        },
    };

    /// <summary>
    /// Stands for the machine's boot id where processes stand for machines, as in the demo: there every "power on" gives a new one. Whoever sets it
    /// vouches that nothing of the node's former life still runs.
    /// </summary>
    public const string BootIdVariable = "CLUSTER_BOOT_ID";

    [LoggerMessage(
        5302,
        LogLevel.Warning,
        "api.allowPlainRemote is set: the API on {Address} is not encrypted; anyone who can read its traffic can steal tokens and fence nodes")]
    private static partial void LogPlainRemote(ILogger log, string address);

    [LoggerMessage(5303, LogLevel.Warning, "The configuration file has no fence device for {Node}: unless a cluster-wide device covers it, its locks stay blocked after a failure until an operator confirms that it is off")]
    private static partial void LogNoDevice(ILogger log, string node);

    [LoggerMessage(
        5305,
        LogLevel.Warning,
        "Fence device {Device} targets {Target}, which is not a configured node: it applies once a node of that name joins; check the name for typos")]
    private static partial void LogTargetToCome(ILogger log, string device, string target);

    [LoggerMessage(5306, LogLevel.Warning, "{Key}: {Why} The node starts anyway, but {Consequence}")]
    private static partial void LogSecretMissing(ILogger log, string key, string why, string consequence);
}
