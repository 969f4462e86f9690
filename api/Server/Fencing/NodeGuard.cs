using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// What stops this machine when the node may not live on: its watchdog, and the devices on which others leave it a poison pill. Armed before the node joins, because its join promises
/// it to the others.
/// </summary>
internal sealed partial class NodeGuard : IDisposable
{
    private const string MarkName = "watchdog-armed";

    private readonly WatchdogKeeper _keeper;
    private readonly WatchdogMetrics _metrics;
    private readonly PillWatcher? _pills;
    private readonly PillMetrics? _pillMetrics;

    private NodeGuard(WatchdogKeeper keeper, PillWatcher? pills)
    {
        _keeper = keeper;
        _pills = pills;
        _metrics = new WatchdogMetrics(keeper);
        _pillMetrics = pills is null ? null : new PillMetrics(pills);
    }

    /// <summary>
    /// What the node promises the others when it joins. A node that looks for poison pills is petted without a lease, so who waits for its lease to end proves nothing: it promises
    /// nothing here, and says on the devices how it is guarded.
    /// </summary>
    public TimeSpan Promise => _pills is null ? _keeper.Guard : TimeSpan.Zero;

    /// <summary>Arms what is configured; null when nothing is.</summary>
    /// <param name="configuration">The configuration.</param>
    /// <param name="means">What stands for the machine.</param>
    /// <param name="bootId">Stands for the machine's boot; null reads it from the kernel.</param>
    /// <param name="loggers">Where log lines go.</param>
    /// <exception cref="ConfigurationException">The watchdog or the devices can't be used.</exception>
    public static NodeGuard? Arm(DaemonConfiguration configuration, GuardMeans means, string? bootId, ILoggerFactory loggers)
    {
        if (configuration.Watchdog is not { } watchdog)
        {
            return null;
        }

        PillWatcher? pills = null;
        try
        {
            Directory.CreateDirectory(configuration.DataDirectory);
            if (configuration.PoisonPill is { } devices)
            {
                var options = new PillWatcherOptions
                {
                    Devices = devices.Devices,
                    Cluster = configuration.Cluster,
                    Slot = (int)configuration.Self.Id,
                    Node = configuration.Self.Name,
                    Guard = PillTime.Guard(watchdog.Timeout),
                };
                pills = PillWatcher.Open(options, means.Stopper, Clock, loggers.CreateLogger<PillWatcher>());
            }

            var mark = new ArmedMark(Path.Combine(configuration.DataDirectory, MarkName), bootId ?? ReadBootId());
            mark.Leave();
            var keeper = new WatchdogKeeper(Open(watchdog, means, mark), mark, pills, Clock, loggers.CreateLogger<WatchdogKeeper>());
            keeper.Start();
            pills?.Start();
            return new NodeGuard(keeper, pills);
        }
        catch (Exception error) when (error is WatchdogException or PoisonPillException)
        {
            pills?.Dispose();
            throw new ConfigurationException($"{configuration.File}: {(error is WatchdogException ? "watchdog" : "poisonPill")}: {error.Message}");
        }
    }

    /// <summary>From now on the node decides whether it may live on.</summary>
    public void Follow(NodeRuntime runtime)
    {
        _keeper.Follow(() => Of(runtime.Vitals));
        _pills?.Follow(() => runtime.Vitals.Life.Value);
    }

    /// <summary>How it is doing, for people.</summary>
    public WatchdogDocument Document()
    {
        WatchdogStatus status = _keeper.Status;
        return new WatchdogDocument
        {
            Identity = status.Identity,
            TimeoutMs = (long)status.Timeout.TotalMilliseconds,
            SincePetMs = (long)status.SincePet.TotalMilliseconds,
            MarginMs = (long)status.Margin.TotalMilliseconds,
            Petted = status.IsPetted,
            Verdict = Of(status.Verdict),
            PillDevices = _pills?.Status.Count,
            PillDevicesRead = _pills?.ReadLately(Clock()),
        };
    }

    /// <summary>The daemon ends. Disarmed only after the groups were left and the node has said farewell, or never was a member; otherwise the machine is reset.</summary>
    public void Stop(bool inOrder)
    {
        _pills?.Stop(inOrder);
        _keeper.Stop(inOrder);
    }

    /// <summary>Ends without disarming, if it has not ended in order before.</summary>
    public void Dispose()
    {
        Stop(inOrder: false);
        _metrics.Dispose();
        _pillMetrics?.Dispose();
        _pills?.Dispose();
        _keeper.Dispose();
    }

    internal static WatchdogVitals Of(NodeVitals vitals) => new(
        vitals.Life != Incarnation.None,
        vitals.LeaseDeadline == MonotonicTime.DistantPast ? null : SpanOf(vitals.LeaseDeadline),
        vitals.LostLife,
        vitals.LoopBeats);

    private static IWatchdogDevice Open(WatchdogConfiguration watchdog, GuardMeans means, ArmedMark mark)
    {
        try
        {
            return means.OpenWatchdog(watchdog.Device, watchdog.Timeout);
        }
        catch (WatchdogException)
        {
            // It was given back, so nothing ticks.
            mark.Remove();
            throw;
        }
    }

    private static WatchdogVerdict Of(PetVerdict verdict) => verdict switch
    {
        PetVerdict.HasLease => WatchdogVerdict.HasLease,
        PetVerdict.HoldsNothing => WatchdogVerdict.HoldsNothing,
        PetVerdict.ReadsDisks => WatchdogVerdict.ReadsDisks,
        PetVerdict.NoLease => WatchdogVerdict.NoLease,
        PetVerdict.LostLife => WatchdogVerdict.LostLife,
        PetVerdict.CoreStuck => WatchdogVerdict.CoreStuck,
        _ => WatchdogVerdict.Poisoned,
    };

    private static TimeSpan Clock() => SpanOf(BootTime.Now);

    private static TimeSpan SpanOf(MonotonicTime time) => TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick);

    private static string ReadBootId() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
}
