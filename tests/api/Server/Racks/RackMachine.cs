using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Runtime;
using Cluster.Tests.BmcSimulator;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>A real node in this process, with the daemon's fence engine, that stops when its power is switched off.</summary>
internal sealed class RackMachine(string name, Guid uuid) : IPowerSwitch, IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isOn = true;
    private Task _following = Task.CompletedTask;
    private FenceMeters? _meters;

    public string Name => name;

    public Guid Uuid => uuid;

    public NodeRuntime Runtime { get; private set; } = null!;

    public FenceEngine Engine { get; private set; } = null!;

    /// <summary>Its only plug-in; null for the built-in ones.</summary>
    public IFenceAgentFactory? PlugIn { get; set; }

    /// <summary>The machine on which a scheduler has placed it; null if none has.</summary>
    public MachineName? ScheduledOn { get; set; }

    public async Task StartAsync(NodeRuntimeOptions options, string secretsFolder, IReadOnlyList<FenceDevice> ofFile)
    {
        FenceAgentRegistry registry = PlugIn is null ? FencePlugIns.With(options.ClusterId, name, []) : new([PlugIn]);
        var secrets = new SecretSource(secretsFolder);
        var probing = new ProberOptions { FirstWithin = TimeSpan.FromMilliseconds(200) };
        Engine = new FenceEngine(registry, secrets, FenceDeviceSet.Create(ofFile, registry, secrets), probing);
        _meters = new FenceMeters(Engine);
        var driver = new FenceDriver(Engine, _meters, NullLogger.Instance);
        var levels = new DeviceLevels(Engine.FileDevices);
        levels.Know(options.Nodes.Select(node => (node.Id, node.Name)));
        options = options with
        {
            Fencing = options.Fencing with { Levels = levels },
            Identities = ScheduledOn is { } machine ? [machine.Identity, uuid.ToString()] : [uuid.ToString()],
            BeforeStart = runtime => driver.Follow(runtime, options.Self),
        };
        Runtime = await NodeRuntime.StartAsync(options, driver, NullLoggerFactory.Instance, CancellationToken.None);
        var projection = new ClusterProjection(options.ClusterId, options.Self, options.Fencing);
        var cluster = new RuntimeCluster(Runtime, options.ClusterId, options.Self, projection, Engine, options.Fencing);
        _following =
            new FenceFollower(Engine, cluster, () => Runtime.NextApplied, options.Identities, NullLogger<FenceFollower>.Instance)
            .RunAsync(_stop.Token);
    }

    public bool IsOn() => _isOn;

    public void Set(bool on)
    {
        _isOn = on;
        if (!on)
        {
            Hang();
        }
    }

    /// <summary>The node falls silent, with its power still on.</summary>
    public void Hang()
    {
        _ = _stop.CancelAsync();
        _ = Runtime.DisposeAsync().AsTask();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Runtime.DisposeAsync();
        await _following;
        await Engine.DisposeAsync();
        _meters?.Dispose();
        _stop.Dispose();
    }
}
