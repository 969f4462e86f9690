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
    private readonly ArmedMark _mark;
    private readonly string _settings;
    private readonly GuardHost _host;
    private readonly ExposureWatch _exposure;
    private readonly GuardPromise _promise;
    private readonly TimeSpan _configuredTimeout;

    // The incarnation that the former daemon handed over with the armed watchdog; 0 for none.
    private readonly ulong _takenOver;

    private NodeGuard(
        WatchdogKeeper keeper, PillWatcher? pills, ArmedMark mark, GuardHost host, ExposureWatch exposure, string settings,
        ulong takenOver, GuardPromise promise, TimeSpan configuredTimeout)
    {
        (_promise, _configuredTimeout) = (promise, configuredTimeout);
        (_mark, _host, _exposure, _settings, _takenOver) = (mark, host, exposure, settings, takenOver);
        _keeper = keeper;
        _pills = pills;
        _metrics = new WatchdogMetrics(keeper);
        _pillMetrics = pills is null ? null : new PillMetrics(pills);
    }

    /// <summary>
    /// What the node promises the others when it joins. A node that looks for poison pills is petted without a lease, so who waits for its lease to end proves nothing: it promises
    /// nothing here, and says on the devices how it is guarded.
    /// </summary>
    public TimeSpan Promise =>
        _pills is null ? ExposedGuard.Announce(_exposure.Current, SelfFencingTime.Guard(_configuredTimeout)) : TimeSpan.Zero;

    /// <inheritdoc cref="GuardPromise.Shortfall"/>
    public WatchdogShortfall? Shortfall => _promise.Shortfall;

    /// <summary>Why the node is not ready for self-fencing.</summary>
    public WatchdogExposure Exposure => _exposure.Current;

    /// <summary>Whether <see cref="HandOver"/> can be expected to succeed.</summary>
    public bool CanHandOver => _keeper.Status.Verdict == PetVerdict.HasLease;

    /// <summary>All that the other nodes count on, in one line; it can't change while an incarnation lasts.</summary>
    public static string Describe(DaemonConfiguration configuration) => configuration.Watchdog is not { } watchdog ? ""
        : string.Join(' ', [watchdog.Device, $"{(long)watchdog.Timeout.TotalSeconds}", .. configuration.PoisonPill?.Devices ?? []]);

    /// <summary>Null for a node without poison pills.</summary>
    public static PillWatcherOptions? PillOptionsOf(DaemonConfiguration configuration) =>
        configuration is not { PoisonPill: { } pills, Watchdog: { } watchdog } ? null : new()
        {
            Devices = pills.Devices,
            Cluster = configuration.Cluster,
            Slot = (int)configuration.Self.Id,
            Node = configuration.Self.Name,
            Guard = PillTime.Guard(watchdog.Timeout),
        };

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
        var host = new GuardHost(watchdog, means);
        try
        {
            Directory.CreateDirectory(configuration.DataDirectory);
            if (PillOptionsOf(configuration) is { } options)
            {
                pills = PillWatcher.Open(options, host, Clock, loggers.CreateLogger<PillWatcher>());
            }

            var mark = new ArmedMark(Path.Combine(configuration.DataDirectory, MarkName), bootId ?? ReadBootId());
            ulong takenOver = mark.TakeOver(Describe(configuration), out TimeSpan? tuned);
            WatchdogExposure? inherited = takenOver == 0 ? null : host.Note?.Exposure ?? WatchdogExposure.None;
            IWatchdogDevice device = inherited is { } former
                ? TakeOver(watchdog with { Timeout = tuned ?? watchdog.Timeout }, means, host, former)
                : Open(watchdog, means, mark, host);
            var tuner = new TimeoutTuner(watchdog.Timeout, watchdog.FollowsTolerance, device.Timeout);
            var keeper = new WatchdogKeeper(device, mark, pills, Clock, loggers.CreateLogger<WatchdogKeeper>())
            {
                Machine = host,
                Tuner = tuner,
            };
            if (takenOver != 0)
            {
                keeper.Follow(Resuming);
                pills?.TakeOver(takenOver);
            }

            keeper.Start();
            var exposure = new ExposureWatch(host, means.ExamineEvery, loggers.CreateLogger<WatchdogKeeper>());
            exposure.Begin(inherited);
            var promise = new GuardPromise(watchdog, keeper, tuner, pills, host, exposure);
            promise.Write();
            pills?.Start();
            return new NodeGuard(
                keeper, pills, mark, host, exposure, Describe(configuration), takenOver, promise, watchdog.Timeout);
        }
        catch (PoisonPillException error) when (error.Unreadable is not null)
        {
            // The disks have gone again. That is no fault of the configuration, so the start is to be retried.
            throw new IOException(error.Message, error);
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
        bool isLost = _takenOver != 0 && runtime.Vitals.Life.Value != _takenOver;
        _keeper.Follow(() => isLost ? Of(runtime.Vitals) with { LostLife = true } : Of(runtime.Vitals));
        _pills?.Follow(() => runtime.Vitals.Life.Value);
        _promise.Follow(runtime);
        _exposure.Follow((_, cancellation) =>
        {
            _promise.Write();
            return runtime.AnnounceSelfFencingAsync(Promise, cancellation);
        });
    }

    /// <summary>The node has not resumed its incarnation, and is started once more. <see cref="Follow"/> comes again.</summary>
    public void Unfollow()
    {
        _keeper.Follow(Resuming);
        _exposure.Unfollow();
    }

    /// <summary>Why the program that a restart would execute can't take over the open watchdog; null if it can.</summary>
    public RestartRefusal? CheckNextProgram(Version next) => _host.CanInherit(next)
        ? null
        : new("a release before 0.8.0 can't take over the open watchdog; stop clusterd and start it instead");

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
        _exposure.Stop();
        _promise.Stop();
        _pills?.Stop(inOrder);
        _keeper.Stop(inOrder);
    }

    /// <summary>The daemon ends in order to be restarted. The watchdog stays armed, and resets the machine unless the next daemon is in time.</summary>
    /// <returns>False if the next daemon may not take it over.</returns>
    public bool HandOver(NodeRuntime runtime)
    {
        _exposure.Stop();
        _promise.Stop();
        _host.Claim(_exposure.Current);
        return _keeper.HandOver(Thread.Sleep) && _mark.HandOver(
            runtime.Vitals.Life.Value, _settings, _keeper.Status.Timeout == _configuredTimeout ? null : _keeper.Status.Timeout);
    }

    /// <summary>The node could not be started. That held nothing, unless it was to resume an incarnation.</summary>
    public void StartFailed() => Stop(inOrder: _takenOver == 0);

    /// <summary>Ends without disarming, if it has not ended in order before.</summary>
    public void Dispose()
    {
        Stop(inOrder: false);
        _exposure.Dispose();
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

    // Its members hold their locks, and its lease is over.
    private static WatchdogVitals Resuming() => new(IsMember: true, TimeSpan.Zero, LostLife: false, LoopBeats: null);

    private static IWatchdogDevice TakeOver(
        WatchdogConfiguration watchdog, GuardMeans means, GuardHost host, WatchdogExposure exposure)
    {
        // First, because members hold their locks even if this fails.
        host.Timeout = watchdog.Timeout;
        host.Claim(exposure);
        return means.TakeOverWatchdog(watchdog.Device, watchdog.Timeout);
    }

    private static IWatchdogDevice Open(WatchdogConfiguration watchdog, GuardMeans means, ArmedMark mark, GuardHost host)
    {
        if (host.Note is { IsOwed: true })
        {
            throw new WatchdogException(
                $"an earlier clusterd exited without disarming {watchdog.Device}: this machine is about to be reset, and the "
                + "other nodes may count on that; wait for it, or reset the machine by hand");
        }

        mark.Leave();
        try
        {
            IWatchdogDevice device = means.OpenWatchdog(watchdog.Device, watchdog.Timeout);
            host.Claim(WatchdogExposure.Unchecked);
            return device;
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

    internal static string ReadBootId() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
}
