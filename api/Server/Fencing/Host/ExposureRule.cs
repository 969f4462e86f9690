using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Fencing;

/// <summary>Whether a machine keeps the rule of <see cref="IMachineReset"/>. Pure.</summary>
/// <remarks>
/// A daemon that crashes can't reset the machine, so its supervisor must. systemd does that by ExecStopPost, except in a forced
/// reboot or kexec: then it kills all processes without stopping units, and opens the watchdog before it unmounts file systems
/// (src/shutdown/shutdown.c). So it must also be configured to leave the device alone.
/// </remarks>
internal static class ExposureRule
{
    public const string ManagerProperties = "RuntimeWatchdogUSec,RebootWatchdogUSec,KExecWatchdogUSec,WatchdogDevice";
    public const string ServiceProperties = "MainPID,ExecStopPost";
    public const string AfterExitFlag = "--after-exit";

    private static readonly string[] s_timers = ["RuntimeWatchdogUSec", "RebootWatchdogUSec", "KExecWatchdogUSec"];

    /// <param name="facts">What was found.</param>
    /// <param name="watchdog">The kernel's name for the node's watchdog.</param>
    /// <param name="kernelNameOf">The kernel's name for the watchdog at a path.</param>
    public static WatchdogExposure Judge(HostFacts facts, string watchdog, Func<string, string?> kernelNameOf)
    {
        if (!facts.MayReset)
        {
            return WatchdogExposure.ResetNotPermitted;
        }

        ILookup<string, string> manager = PropertiesOf(facts.Manager), service = PropertiesOf(facts.Service);
        if (facts.Service is null || (facts.HasSystemd && !s_timers.All(manager.Contains)))
        {
            return WatchdogExposure.Unchecked;
        }

        string? device = manager["WatchdogDevice"].FirstOrDefault(path => path.Length > 0);
        if (s_timers.SelectMany(timer => manager[timer]).Any(time => time != "0")
            && (device is null or "/dev/watchdog" or "/dev/watchdog0" ? "watchdog0" : kernelNameOf(device)) == watchdog)
        {
            return WatchdogExposure.OpenedBySystemd;
        }

        bool runsAfterExit = service["MainPID"].Contains($"{facts.Process}")
            && service["ExecStopPost"].Any(command => command.Split(' ').Contains(AfterExitFlag));
        return runsAfterExit || facts.IsSupervised ? WatchdogExposure.None : WatchdogExposure.NoResetAfterExit;
    }

    private static ILookup<string, string> PropertiesOf(string? shown) => (shown ?? "").Split('\n')
        .Select(line => line.Split('=', 2))
        .Where(pair => pair.Length == 2)
        .ToLookup(pair => pair[0], pair => pair[1]);
}
