using Cluster.Fencing.Watchdog;
using Cluster.Runtime;

namespace Cluster.Api.Server.Fencing;

/// <summary>Examines the machine repeatedly, since systemd's settings and the unit can change while the daemon runs.</summary>
/// <param name="host">The machine.</param>
/// <param name="interval">Between two examinations while the watchdog is not exposed.</param>
/// <param name="log">Gets each change.</param>
internal sealed partial class ExposureWatch(GuardHost host, TimeSpan interval, ILogger log) : IDisposable
{
    /// <summary>So that a remedy shows soon.</summary>
    private const int SpeedUpWhileExposed = 6;

    private CancellationTokenSource _stop = new();
    private volatile WatchdogExposure _current;

    /// <summary>What was last found.</summary>
    public WatchdogExposure Current => _current;

    /// <summary>Examines the machine, unless the result is inherited: a restart has no time to wait for systemd.</summary>
    public void Begin(WatchdogExposure? inherited) => Take(inherited ?? host.ExamineAsync(_stop.Token).GetAwaiter().GetResult());

    /// <summary>Announces each change, until <see cref="Stop"/>.</summary>
    public void Follow(Func<WatchdogExposure, CancellationToken, Task> announce)
    {
        CancellationToken stop = _stop.Token;
        _ = Task.Run(() => RunAsync(announce, stop), CancellationToken.None);
    }

    /// <summary>Takes <see cref="Follow"/> back.</summary>
    public void Unfollow()
    {
        using CancellationTokenSource former = Interlocked.Exchange(ref _stop, new());
        former.Cancel();
    }

    public void Stop() => _stop.Cancel();

    public void Dispose() => _stop.Dispose();

    private async Task RunAsync(Func<WatchdogExposure, CancellationToken, Task> announce, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                // A systemd that is busy or re-executing has not changed its settings by that.
                WatchdogExposure found = await host.ExamineAsync(stop).ConfigureAwait(false);
                if (found != WatchdogExposure.Unchecked && found != _current)
                {
                    Take(found);
                    await announce(found, stop).ConfigureAwait(false);
                }

                TimeSpan pause = found == WatchdogExposure.None ? interval : interval / SpeedUpWhileExposed;
                await Task.Delay(pause, stop).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            // The daemon ends.
        }
    }

    private void Take(WatchdogExposure found)
    {
        if (ExposedGuard.Explain("This node", found) is { } reason)
        {
            LogExposed(log, reason);
        }
        else if (_current != found)
        {
            LogProtected(log);
        }

        _current = found;
    }

    [LoggerMessage(5610, LogLevel.Error, "{Reason}")]
    private static partial void LogExposed(ILogger log, string reason);

    [LoggerMessage(5611, LogLevel.Information, "This node is ready for self-fencing")]
    private static partial void LogProtected(ILogger log);
}
