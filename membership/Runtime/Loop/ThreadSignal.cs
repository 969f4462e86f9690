using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Runtime.Loop;

/// <summary>
/// Wakes one thread (eventfd(2)). A monitor takes six times as long, and a commit passes four such changes of threads. Closed with
/// its last user: anybody may still hold it when the thread has ended.
/// </summary>
internal sealed unsafe class ThreadSignal
{
    private readonly SafeFileHandle _event = Libc.eventfd(0, Libc.O_CLOEXEC | Libc.O_NONBLOCK) is >= 0 and int descriptor
        ? new SafeFileHandle(descriptor, ownsHandle: true)
        : throw new IOException($"eventfd of a thread's signal: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>Wakes the waiting thread, or the next one that waits. Several calls may count as one.</summary>
    public void Set()
    {
        // Fails only when the counter is full, and then the thread is awake already.
        ulong one = 1;
        _ = Libc.write(_event, &one, sizeof(ulong));
    }

    /// <summary>Waits until <see cref="Set"/> is called, at most the given time; may also return early.</summary>
    /// <param name="patience">How long at most; <see cref="Timeout.InfiniteTimeSpan"/> for ever.</param>
    public void Wait(TimeSpan patience)
    {
        // Rounded up: waking a little early would only wait again.
        int timeoutMs = patience == Timeout.InfiniteTimeSpan ? -1 : (int)Math.Ceiling(Math.Max(patience.TotalMilliseconds, 0));
        var wanted = new Libc.PollRequest { Descriptor = (int)_event.DangerousGetHandle(), Events = Libc.POLLIN };
        ulong count;
        if (Libc.poll(&wanted, 1, timeoutMs) > 0)
        {
            _ = Libc.read(_event, &count, sizeof(ulong));
        }

        GC.KeepAlive(_event);
    }
}
