using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Fencing;

/// <summary>What stands for the machine where it is to be stopped.</summary>
/// <param name="OpenWatchdog">Opens the watchdog at a path with a timeout.</param>
/// <param name="Stopper">Stops the machine at once.</param>
internal sealed record GuardMeans(Func<string, TimeSpan, IWatchdogDevice> OpenWatchdog, ISelfStopper Stopper)
{
    /// <summary>The real ones.</summary>
    public static GuardMeans Machine { get; } = new(LinuxWatchdog.Open, new KernelSelfStopper())
    {
        TakeOverWatchdog = LinuxWatchdog.TakeOver,
        KernelNameOf = WatchdogFile.KernelNameOf,
        Sleep = Thread.Sleep,
        HasDevice = File.Exists,

        // Unlike modules-load.d, a plain modprobe ignores blacklists, on which Ubuntu has its watchdog drivers.
        LoadModule = static async name =>
            await HostFacts.OutputOfAsync("modprobe", ["--", name], CancellationToken.None).ConfigureAwait(false) is not null,
    };

    /// <summary>Whether a watchdog's file exists. Does not open it.</summary>
    public Func<string, bool> HasDevice { get; init; } = static _ => true;

    /// <summary>Loads a kernel module; false if that failed.</summary>
    public Func<string, Task<bool>> LoadModule { get; init; } = static _ => Task.FromResult(false);

    /// <summary>Opens a watchdog that the former daemon left armed.</summary>
    public Func<string, TimeSpan, IWatchdogDevice> TakeOverWatchdog { get; init; } = OpenWatchdog;

    /// <inheritdoc cref="WatchdogFile.KernelNameOf"/>
    public Func<string, string?> KernelNameOf { get; init; } = static _ => null;

    /// <summary>Lets time pass before and after a reset.</summary>
    public Action<TimeSpan> Sleep { get; init; } = static _ => { };

    /// <summary>Where a <see cref="ResetNote"/> is kept.</summary>
    public string RunFolder { get; init; } = "/run";

    public Func<CancellationToken, Task<HostFacts>> ReadFacts { get; init; } = HostFacts.ReadAsync;

    /// <summary>How often <see cref="ReadFacts"/> is called.</summary>
    public TimeSpan ExamineEvery { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Asks the program that a restart in place would execute for its version.</summary>
    public Func<Task<string?>> ReadNextVersion { get; init; } =
        static () => HostFacts.OutputOfAsync(Environment.ProcessPath ?? "/proc/self/exe", ["--version"], CancellationToken.None);
}
