namespace Cluster.Fencing.Watchdog;

/// <summary>What a node announces instead of its guard while its watchdog is exposed to other programs. Pure.</summary>
/// <remarks>
/// The log and the poison-pill devices have 32 bits of milliseconds for a guard, and the greatest values name the exposure. An
/// executor of an older release reads them as a wait of 49 days, and so gives no evidence either. Zero would not do: the watchdog
/// still resets a node without a lease, and restarts and two-node mode must go on allowing for that.
/// </remarks>
public static class ExposedGuard
{
    private const int ReservedValues = 64;

    /// <summary>What to announce.</summary>
    /// <param name="exposure">What was found.</param>
    /// <param name="guard">What the node promises without an exposure.</param>
    public static TimeSpan Announce(WatchdogExposure exposure, TimeSpan guard) =>
        exposure == WatchdogExposure.None ? guard : TimeSpan.FromMilliseconds(uint.MaxValue - (long)exposure);

    /// <summary>The exposure that an announced guard stands for.</summary>
    public static WatchdogExposure Read(TimeSpan guard) =>
        uint.MaxValue - (long)guard.TotalMilliseconds is > 0 and < ReservedValues and var number
            ? (WatchdogExposure)number
            : WatchdogExposure.None;

    /// <summary>Why a node's watchdog is no evidence, and what to do; null if it is evidence.</summary>
    public static string? Explain(string node, WatchdogExposure exposure) =>
        Describe(exposure) is var (reason, remedy) ? $"{node} is not ready for self-fencing: {reason}; {remedy}" : null;

    /// <summary>The two parts of <see cref="Explain"/>; null without an exposure.</summary>
    public static (string Reason, string Remedy)? Describe(WatchdogExposure exposure) => exposure switch
    {
        WatchdogExposure.None => null,
        WatchdogExposure.Unchecked => (
            "its systemd has not answered whether it uses the watchdog",
            "check that 'systemctl show' works there"),
        WatchdogExposure.OpenedBySystemd => (
            "its systemd would take over the watchdog and extend the timeout",
            "set RuntimeWatchdogSec, RebootWatchdogSec and KExecWatchdogSec to 0 in /etc/systemd/system.conf.d, "
                + "and run 'systemctl daemon-reload'"),
        WatchdogExposure.NoResetAfterExit => (
            "after a crash of clusterd, another program could stop the watchdog",
            "run clusterd as the main process of a unit whose ExecStopPost is 'clusterd --config FILE --after-exit', "
                + "as in the packaged clusterd.service"),
        WatchdogExposure.ResetNotPermitted => (
            "clusterd may not reset the machine",
            "run it as root, with /sys mounted and write access to /proc/sysrq-trigger and /run"),
        _ => ("another program could stop its watchdog", "see the log of its clusterd"),
    };
}
