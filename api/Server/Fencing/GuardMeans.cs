using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Fencing;

/// <summary>What stands for the machine where it is to be stopped.</summary>
/// <param name="OpenWatchdog">Opens the watchdog at a path with a timeout.</param>
/// <param name="Stopper">Stops the machine at once.</param>
internal sealed record GuardMeans(Func<string, TimeSpan, IWatchdogDevice> OpenWatchdog, ISelfStopper Stopper)
{
    /// <summary>The real ones.</summary>
    public static GuardMeans Machine { get; } = new(LinuxWatchdog.Open, new KernelSelfStopper()) { TakeOverWatchdog = LinuxWatchdog.TakeOver };

    /// <summary>Opens a watchdog that the former daemon left armed.</summary>
    public Func<string, TimeSpan, IWatchdogDevice> TakeOverWatchdog { get; init; } = OpenWatchdog;
}
