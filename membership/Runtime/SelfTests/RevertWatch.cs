using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Runtime.SelfTests;

/// <summary>
/// Notices that this virtual machine was reverted or cloned together with its memory. The hypervisor then changes the VM
/// generation id, which Linux's driver <c>vmgenid</c> only hands to the random number generator. No file shows the id, and
/// only Linux 6.8 sends a uevent. What all kernels since 5.18 do is log one line, in <c>add_vmfork_randomness</c>.
/// </summary>
internal static unsafe class RevertWatch
{
    public const string KernelLog = "/dev/kmsg";

    private const int EPIPE = 32;
    private const int PollMs = 5000;

    /// <summary>The driver moved from one bus to the other in Linux 6.10.</summary>
    public static bool HasDriver =>
        Directory.Exists("/sys/bus/acpi/drivers/vmgenid") || Directory.Exists("/sys/bus/platform/drivers/vmgenid");

    /// <summary>
    /// A record is <c>PRIORITY,SEQUENCE,TIME,FLAGS;TEXT</c>. Priority 5 is a notice of the kernel itself: what a process
    /// writes to the log always gets a facility, and so a priority of 8 or more.
    /// </summary>
    public static bool IsRevert(ReadOnlySpan<byte> record) => record.StartsWith("5,"u8)
        && record[(record.IndexOf((byte)';') + 1)..].StartsWith("random: crng reseeded due to virtual machine fork\n"u8);

    /// <summary>Follows the records that are logged from now on, until the task ends.</summary>
    /// <returns>Null, or why the log can't be read.</returns>
    public static string? Run(string log, Action reverted, Task stopped)
    {
        int file = Libc.open(log, Libc.O_RDONLY | Libc.O_NONBLOCK | Libc.O_CLOEXEC);
        if (file < 0)
        {
            return Marshal.GetLastPInvokeErrorMessage();
        }

        using Microsoft.Win32.SafeHandles.SafeFileHandle handle = new(file, ownsHandle: true);
        _ = Libc.lseek(handle, 0, Libc.SEEK_END);

        // Each read returns one record, and fails if that does not fit. The kernel's limit is at most this.
        const int MaxRecord = 8192;
        byte* record = stackalloc byte[MaxRecord];
        while (!stopped.IsCompleted)
        {
            nint length = Libc.read(file, record, MaxRecord);
            int error = length < 0 ? Marshal.GetLastPInvokeError() : 0;
            if (length == 0 || error is not (0 or Libc.EAGAIN or Libc.EINTR or EPIPE))
            {
                return length == 0 ? "it has ended" : Marshal.GetPInvokeErrorMessage(error);
            }

            if (error == Libc.EAGAIN)
            {
                Libc.PollRequest request = new() { Descriptor = file, Events = Libc.POLLIN };
                _ = Libc.poll(&request, 1, PollMs);
            }
            else if (length > 0 && IsRevert(new ReadOnlySpan<byte>(record, (int)length)))
            {
                reverted();
            }
        }

        return null;
    }
}
