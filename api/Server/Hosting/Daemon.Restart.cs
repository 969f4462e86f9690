using System.Diagnostics;
using Cluster.Api.Server.Fencing;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <content>How a daemon ends so that the next resumes its incarnation.</content>
internal sealed partial class Daemon
{
    /// <summary>Outlasts the limits of the API (3 s), and of hooks and the collector (5 s), which end side by side.</summary>
    private static readonly TimeSpan s_servicesTimeout = TimeSpan.FromSeconds(7);

    private TaskCompletionSource _handedOver = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Restarter? _restarter;

    /// <summary>Completes when the watchdog is not petted any more: the next daemon must start at once.</summary>
    public Task HandedOver => _handedOver.Task;

    /// <summary>Restarts in place if it serves and can; otherwise logs why not, and goes on.</summary>
    public void AskForRestart() => _ = (_fallback ?? this)._restarter?.AskAsync(isDry: false);

    /// <summary>
    /// Waits for the services to end while the node still runs and pets its watchdog, and hands over last. Calls the restart off
    /// if the daemon is to stop, or is refused after all.
    /// </summary>
    private async Task RestartAsync(
        NodeRuntime runtime, NodeGuard? guard, Restarter restarter, Task services, Task stop, ILogger log)
    {
        long start = Stopwatch.GetTimestamp();
        await ((Task)Task.WhenAny(services, stop)).WaitAsync(s_servicesTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The grace has been running since the announcement.
        bool isFresh = Stopwatch.GetElapsedTime(start) < _configuration.RestartGrace / 10;
        if (!(isFresh || stop.IsCompleted || await restarter.RenewAsync().ConfigureAwait(false)) || stop.IsCompleted)
        {
            runtime.CallRestartOff();
            return;
        }

        if (guard?.HandOver(runtime) == false)
        {
            LogNotHandedOver(log);
        }

        _handedOver.SetResult();
        await runtime.DisposeAsync().ConfigureAwait(false);
    }
}
