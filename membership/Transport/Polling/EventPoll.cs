using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Transport.Polling;

/// <summary>An edge-triggered epoll(7) instance. One thread at a time may wait and read the results.</summary>
internal sealed unsafe class EventPoll : IDisposable
{
    private const int MaxEvents = 64;
    private const int AddOperation = 1;
    private const int DeleteOperation = 2;
    private const uint Readable = 0x1;
    private const uint HungUp = 0x2000 | 0x10 | 0x8; // EPOLLRDHUP, EPOLLHUP, EPOLLERR
    private const uint EdgeTriggered = 1u << 31;

    // struct epoll_event is packed on x86-64 only.
    private static readonly int s_keyOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int s_eventBytes = s_keyOffset + sizeof(long);

    private readonly SafeFileHandle _poll = Own(Libc.epoll_create1(Libc.O_CLOEXEC));
    private readonly SafeFileHandle _alarm = Own(Libc.eventfd(1, Libc.O_CLOEXEC));
    private readonly byte[] _events = new byte[MaxEvents * s_eventBytes];

    /// <summary>Reports a descriptor under a key other than 0 whenever data or a hang-up arrives.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Add(SafeHandle descriptor, long key)
    {
        byte* entry = stackalloc byte[s_eventBytes];
        Unsafe.WriteUnaligned(entry, Readable | HungUp | EdgeTriggered);
        Unsafe.WriteUnaligned(entry + s_keyOffset, key);
        Check(Libc.epoll_ctl(_poll, AddOperation, descriptor, entry));
    }

    /// <summary>Needed before closing: a forked child may keep the socket open.</summary>
    public void Remove(SafeHandle descriptor) => _ = Libc.epoll_ctl(_poll, DeleteOperation, descriptor, null);

    /// <summary>Ends a wait with the key 0. Only once.</summary>
    public void Interrupt() => Add(_alarm, 0);

    /// <summary>Waits at most so long; returns the number of events, which may be 0.</summary>
    public int Wait(int timeoutMs)
    {
        fixed (byte* events = _events)
        {
            int count = Libc.epoll_wait(_poll, events, MaxEvents, timeoutMs);
            return count < 0 && Marshal.GetLastPInvokeError() == Libc.EINTR ? 0 : Check(count);
        }
    }

    public long KeyOf(int index) => BitConverter.ToInt64(_events, (index * s_eventBytes) + s_keyOffset);

    public bool IsHangUp(int index) => (BitConverter.ToUInt32(_events, index * s_eventBytes) & HungUp) != 0;

    public void Dispose()
    {
        _poll.Dispose();
        _alarm.Dispose();
    }

    private static SafeFileHandle Own(int descriptor) => new(Check(descriptor), ownsHandle: true);

    private static int Check(int result) => result >= 0
        ? result
        : throw new IOException($"cannot poll sockets: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
}
