using Cluster.Api.Server.Configuration;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// The machine around a watchdog, and the only caller of <see cref="GuardMeans.Stopper"/>. It stops the machine only if the
/// device is a watchdog of the kernel: a file that stands in for one guards no machine.
/// </summary>
internal sealed class GuardHost(WatchdogConfiguration watchdog, GuardMeans means) : IMachineReset, ISelfStopper
{
    /// <summary>Drivers count in whole seconds.</summary>
    private static readonly TimeSpan s_driverSlack = TimeSpan.FromSeconds(1);

    private string? _kernelName;
    private bool _isClaimed;

    /// <summary>The longest timeout that the timer may have. <see cref="Claim"/> records it.</summary>
    public TimeSpan Timeout { get; set; } = watchdog.Timeout;

    /// <summary>What a daemon left that has, or had, this watchdog armed; null for nothing.</summary>
    public ResetNote? Note => NotePath is { } path ? ResetNote.Read(path) : null;

    // Looked up until it is found: the driver may be loaded just before the device is opened.
    private string? KernelName => _kernelName ??= means.KernelNameOf(watchdog.Device);

    private string? NotePath => KernelName is { } name ? ResetNote.PathOf(means.RunFolder, name) : null;

    /// <summary><c>clusterd --after-exit</c>: resets the machine if a daemon has ended without releasing its watchdog.</summary>
    /// <returns>False if a reset was due and has not happened.</returns>
    public static bool AfterExit(GuardMeans means, Action<string> report)
    {
        IEnumerable<ResetNote?> notes = Directory.GetFiles(means.RunFolder, ResetNote.Pattern).Select(ResetNote.Read);
        if (notes.FirstOrDefault(each => each?.IsOwed == true) is not { } note)
        {
            return true;
        }

        report($"clusterd exited without leaving the cluster, and left {note.Watchdog.Device} armed: resetting this machine");
        new GuardHost(note.Watchdog, means).Reset();
        report("the machine was not reset, and the other nodes may rely on that: reset it by hand");
        return false;
    }

    /// <summary>From now on the exit of this process resets the machine, until <see cref="Release"/>.</summary>
    public void Claim(WatchdogExposure exposure)
    {
        if (NotePath is { } path)
        {
            // After a restart in place the former daemon's note names this process, even if it can't be replaced.
            ResetNote own = ResetNote.Of(Environment.ProcessId, watchdog with { Timeout = Timeout }, exposure);
            _isClaimed |= own.TryWrite(path)
                || (Note is { } former && former.Process == own.Process && former.Start == own.Start);
        }
    }

    public void Release()
    {
        if (_isClaimed)
        {
            File.Delete(NotePath!);
        }
    }

    public void Reset()
    {
        // The journal syncs a critical line at once. This gives it the time, so that the reason survives.
        means.Sleep(WatchdogKeeper.PauseOf(watchdog.Timeout));
        Stop(PillAction.Reset);
        means.Sleep(Timeout + s_driverSlack);
    }

    public void Stop(PillAction action)
    {
        if (KernelName is not null)
        {
            means.Stopper.Stop(action);
        }
    }

    /// <summary>Finds out whether another program could stretch or stop the timer while the node may hold anything.</summary>
    public async Task<WatchdogExposure> ExamineAsync(CancellationToken cancellation) =>
        !_isClaimed || KernelName is not { } name
            ? WatchdogExposure.ResetNotPermitted
            : ExposureRule.Judge(await means.ReadFacts(cancellation).ConfigureAwait(false), name, means.KernelNameOf);

    /// <summary>Whether the program that a restart would execute takes over an open watchdog.</summary>
    public bool CanInherit(Version next) => KernelName is null || next >= new Version(0, 8);
}
