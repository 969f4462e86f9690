using Cluster.Linux;

namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// Stops the machine by the kernel: the magic key first, which no file system and no driver holds up, then the system call. Nothing is synced: what this machine has not written yet
/// must not be written any more.
/// </summary>
public sealed class KernelSelfStopper : ISelfStopper
{
    private const string MagicKey = "/proc/sysrq-trigger";

    // reboot(2)
    private const int AutoBoot = 0x01234567;
    private const int PowerOff = 0x4321FEDC;

    /// <summary>Whether this process may stop the machine; not where the magic key is read-only, as in a container.</summary>
    public static bool IsPermitted =>
        File.Exists(MagicKey) ? Libc.access(MagicKey, Libc.W_OK) == 0 : Environment.IsPrivilegedProcess;

    /// <inheritdoc />
    public void Stop(PillAction action)
    {
        var off = action == PillAction.Off;
        try
        {
            File.WriteAllText(MagicKey, off ? "o" : "b");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The call below is the other way, and the watchdog the last.
        }

        _ = Libc.reboot(off ? PowerOff : AutoBoot);
    }
}
