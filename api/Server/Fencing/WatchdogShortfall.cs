namespace Cluster.Api.Server.Fencing;

/// <summary>A watchdog that would reset its machine within the cluster's tolerance.</summary>
/// <param name="Timeout">Its timeout.</param>
/// <param name="Needed">The timeout that would do.</param>
/// <param name="IsConfigured">Whether the operator chose the timeout; otherwise the driver grants no longer one.</param>
internal sealed record WatchdogShortfall(TimeSpan Timeout, TimeSpan Needed, bool IsConfigured)
{
    public string Reason =>
        $"its timeout is {(int)Timeout.TotalSeconds} s, and timing.tolerance needs {(int)Needed.TotalSeconds} s";

    public string Remedy(TimeSpan tolerance) => IsConfigured
        ? $"remove watchdog.timeout from its configuration or set it to {(int)Needed.TotalSeconds}s, then restart clusterd"
        : "its driver does not grant that: use another driver, or set timing.tolerance to "
            + $"{Math.Max(0, (int)(tolerance - Needed + Timeout).TotalSeconds)}s";
}
