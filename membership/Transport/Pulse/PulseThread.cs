using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Transport.Pulse;

/// <summary>
/// The thread that takes datagrams. It waits in the kernel and nowhere else, and is run before what has no deadline where that is permitted.
/// </summary>
internal sealed unsafe class PulseThread(PulseHub hub, IPulseReceiver receiver, TimeSpan idleInterval)
{
    // A flood must not keep the thread from its other duties.
    private const int MostInARow = 64;

    private readonly byte[] _datagram = GC.AllocateUninitializedArray<byte>(2048, pinned: true);
    private readonly byte[] _body = GC.AllocateUninitializedArray<byte>(2048, pinned: true);
    private readonly ConcurrentQueue<PulseSocket> _closing = new();
    private readonly int _wake = Libc.eventfd(0, Libc.O_CLOEXEC | Libc.O_NONBLOCK);
    private Thread? _thread;
    private volatile bool _stop;

    /// <summary>Whether it runs before what has no deadline.</summary>
    public bool IsRealtime { get; private set; }

    public void Start()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "cluster pulse" };
        _thread.Start();
    }

    /// <summary>Has it look at the sockets anew.</summary>
    public void Wake()
    {
        ulong one = 1;
        _ = Libc.write(_wake, &one, sizeof(ulong));
    }

    /// <summary>Has it close sockets that are not in use any more: while it waits at one, nobody else may.</summary>
    public void Close(IEnumerable<PulseSocket> sockets)
    {
        foreach (PulseSocket socket in sockets)
        {
            _closing.Enqueue(socket);
        }

        Wake();
    }

    public void Stop()
    {
        if (_stop)
        {
            return;
        }

        _stop = true;
        Wake();
        _thread?.Join();
        CloseSockets();
        _ = Libc.close(_wake);
    }

    private void Run()
    {
        // The lowest real-time priority, which children do not inherit. It needs CAP_SYS_NICE or RLIMIT_RTPRIO (sched(7)).
        int priority = 1;
        IsRealtime = Libc.sched_setscheduler(0, Libc.SCHED_RR | Libc.SCHED_RESET_ON_FORK, &priority) == 0;
        Libc.PollRequest[] requests = [];
        PulseSocket[]? sockets = null;
        TimeSpan patience = idleInterval;
        while (!_stop)
        {
            if (!ReferenceEquals(sockets, hub.Sockets))
            {
                sockets = hub.Sockets;
                requests = new Libc.PollRequest[sockets.Length + 1];
                requests[0] = new Libc.PollRequest { Descriptor = _wake, Events = Libc.POLLIN };
                for (int i = 0; i < sockets.Length; i++)
                {
                    requests[i + 1] = new Libc.PollRequest { Descriptor = sockets[i].Handle, Events = Libc.POLLIN };
                }
            }

            CloseSockets();
            fixed (Libc.PollRequest* all = requests)
            {
                // Also a call that was interrupted, or failed for want of memory, says only that it is time to look again.
                _ = Libc.poll(all, (nuint)requests.Length, Math.Max(1, (int)Math.Ceiling(patience.TotalMilliseconds)));
            }

            if (requests[0].Returned != 0)
            {
                ulong wakes;
                _ = Libc.read(_wake, &wakes, sizeof(ulong));
            }

            for (int i = 0; i < sockets.Length && !_stop; i++)
            {
                if (requests[i + 1].Returned != 0)
                {
                    Drain(sockets[i].Handle);
                }
            }

            if (!_stop)
            {
                patience = receiver.Idle() ?? idleInterval;
            }
        }
    }

    private void Drain(int socket)
    {
        for (int count = 0; count < MostInARow && !_stop; count++)
        {
            nint length;
            fixed (byte* buffer = _datagram)
            {
                length = Libc.recv(socket, buffer, (nuint)_datagram.Length, Libc.MSG_DONTWAIT);
            }

            if (length < 0)
            {
                // Nothing is left; or an error of an earlier datagram of ours, which this call has taken away.
                if (Marshal.GetLastPInvokeError() is Libc.EAGAIN or Libc.EINTR)
                {
                    return;
                }

                continue;
            }

            // When the kernel received this datagram, since 1970 (socket(7)).
            Libc.Timespec arrival;
            if (Libc.ioctl(socket, Libc.SIOCGSTAMPNS, &arrival) == 0 && arrival.TotalNanoseconds is > 0 and var stamp)
            {
                receiver.Delayed(TimeSpan.FromTicks(DateTime.UtcNow.Ticks - DateTime.UnixEpoch.Ticks - (stamp / 100)));
            }

            hub.Take(_datagram.AsMemory(0, (int)length), _body);
        }
    }

    private void CloseSockets()
    {
        while (_closing.TryDequeue(out PulseSocket? socket))
        {
            socket.Dispose();
        }
    }
}
