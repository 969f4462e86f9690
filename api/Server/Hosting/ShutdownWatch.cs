using System.ComponentModel;
using System.Diagnostics;
using Cluster.Api.Server.Metrics;
using Cluster.Linux;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Stops this node when an operator shuts the cluster down. systemd knows what has to stop before the daemon, so it is asked to
/// stop the unit. Without it, the daemon stops once the drain has emptied the node.
/// </summary>
internal static partial class ShutdownWatch
{
    private const string UnitVariable = "CLUSTER_UNIT";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_systemctlTimeout = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(
        NodeRuntime runtime, ShutdownNotice notice, Action stop, ILogger log, CancellationToken cancellation)
    {
        try
        {
            bool wasOrdered = false;
            while (true)
            {
                Task applied = runtime.NextApplied;
                (bool isOrdered, bool isInGroup, bool hasLeft) = await runtime.ReadAsync(
                    static (node, _) => (node.IsShuttingDown, node.IsShuttingDown && node.IsInGroup, node.HasLeft),
                    cancellation).ConfigureAwait(false);
                if (isOrdered && notice.Timestamp == 0)
                {
                    LogOrdered(log);
                    notice.Begin(DateTimeOffset.UtcNow, Environment.TickCount64);
                }
                else if (!isOrdered && !hasLeft)
                {
                    notice.Cancel();
                }

                // The drain goes on meanwhile, and a signal stops the daemon without this wait.
                if (notice.AwaitsScrape(Environment.TickCount64))
                {
                    await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
                    continue;
                }

                if (isOrdered && !wasOrdered && await TryStopUnitAsync(log, cancellation).ConfigureAwait(false))
                {
                    return;
                }

                if (isOrdered && !isInGroup)
                {
                    stop();
                    return;
                }

                wasOrdered = isOrdered;
                await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
                await applied.WaitAsync(cancellation).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            // The daemon exits.
        }
    }

    /// <summary>A daemon that was upgraded in place has the environment of its former unit file.</summary>
    private static string? OwnUnit()
    {
        const string Packaged = "clusterd.service";
        const string Cgroups = "/proc/self/cgroup";
        bool isPackaged = File.Exists(Cgroups) && File.ReadAllText(Cgroups).Contains($"/{Packaged}\n", StringComparison.Ordinal);
        return Environment.GetEnvironmentVariable(UnitVariable) ?? (isPackaged ? Packaged : null);
    }

    private static async Task<bool> TryStopUnitAsync(ILogger log, CancellationToken cancellation)
    {
        if (OwnUnit() is not { Length: > 0 } unit)
        {
            return false;
        }

        try
        {
            var start = new ProcessStartInfo("systemctl", ["stop", "--no-block", "--", unit]);
            (int ExitCode, string Output, string Error)? result =
                await ChildProcess.RunAsync(start, "", s_systemctlTimeout, killTree: false, cancellation).ConfigureAwait(false);
            if (result is { ExitCode: 0 })
            {
                return true;
            }

            LogUnitNotStopped(log, unit, result?.Error.Trim() ?? "systemctl timed out");
        }
        catch (Win32Exception error)
        {
            LogUnitNotStopped(log, unit, error.Message);
        }

        return false;
    }

    [LoggerMessage(5370, LogLevel.Information, "The cluster is shutting down: this node leaves once it holds nothing")]
    private static partial void LogOrdered(ILogger log);

    [LoggerMessage(5371, LogLevel.Warning, "Can't stop {Unit} for the shutdown ({Problem}): stop it by hand")]
    private static partial void LogUnitNotStopped(ILogger log, string unit, string problem);
}
