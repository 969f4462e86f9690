using Cluster.Api.Server.Configuration;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;
using Cluster.Runtime;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// Publishes the timeout that a <see cref="TimeoutTuner"/> plans: in the log, on the poison-pill devices, and for the reset after
/// a crash. It runs apart from the petting thread, which waits for none of them.
/// </summary>
internal sealed class GuardPromise(
    WatchdogConfiguration watchdog, WatchdogKeeper keeper, TimeoutTuner tuner, PillWatcher? pills, GuardHost host,
    ExposureWatch exposure)
{
    private static readonly TimeSpan s_idlePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_busyPause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private volatile bool _isStopped;
    private volatile WatchdogShortfall? _shortfall;

    /// <summary>Null unless the timeout stays too short for the tolerance.</summary>
    public WatchdogShortfall? Shortfall => _shortfall;

    /// <summary>Follows the tolerance, until <see cref="Stop"/>.</summary>
    public void Follow(NodeRuntime runtime) => _ = Task.Run(() => RunAsync(runtime));

    /// <summary>Afterwards no reset note is written any more, so none outlasts a graceful stop.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
        }
    }

    /// <summary>Brings the reset note and the poison-pill devices up to date.</summary>
    /// <param name="covered">The timeout to cover; null keeps it.</param>
    /// <returns>Whether the devices have it.</returns>
    public bool Write(TimeSpan? covered = null)
    {
        lock (_lock)
        {
            if (_isStopped)
            {
                return false;
            }

            if (covered is { } timeout && timeout != host.Timeout)
            {
                host.Timeout = timeout;
                host.Claim(exposure.Current);
            }

            return pills?.Announce(ExposedGuard.Announce(exposure.Current, PillTime.Guard(host.Timeout))) ?? true;
        }
    }

    private async Task RunAsync(NodeRuntime runtime)
    {
        try
        {
            while (!_isStopped)
            {
                TimeSpan? outage = await runtime.ReadAsync(
                    static (node, now) => node.OutageToSurvive(now), CancellationToken.None).ConfigureAwait(false);
                bool isIdle = outage is null || await PublishAsync(runtime, outage.Value).ConfigureAwait(false);
                await Task.Delay(isIdle ? s_idlePause : s_busyPause).ConfigureAwait(false);
            }
        }
        catch (RuntimeStoppedException)
        {
            // The daemon ends.
        }
    }

    private async Task<bool> PublishAsync(NodeRuntime runtime, TimeSpan outage)
    {
        TimeSpan covered = tuner.Plan(outage);
        TimeSpan needed = TimeoutTuner.TimeoutFor(outage);
        _shortfall = !tuner.IsChanging && keeper.Status.Timeout is var present && present < needed
            ? new WatchdogShortfall(present, needed, IsConfigured: !watchdog.FollowsTolerance)
            : null;

        // The log sets an attempt's deadline and the devices set its wait, so the devices never get more than the log has.
        TimeSpan guard = tuner.GuardFor(covered, outage);
        bool isKnown = (covered > host.Timeout || Write(covered))
            && await runtime.ReadAsync((node, _) => node.ExtendGuard(guard), CancellationToken.None).ConfigureAwait(false)
            && Write(covered);
        if (isKnown)
        {
            tuner.Promised(covered);
        }

        return isKnown;
    }
}
