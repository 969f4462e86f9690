using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Receives the kernel's events from netlink. It stays open until the process ends.</summary>
internal sealed unsafe class UeventSocket
{
    private const int Netlink = 16;
    private const int DatagramCloseOnExec = 2 | Libc.O_CLOEXEC;
    private const int KobjectUevent = 15;
    private const int SocketLevel = 1;
    private const int ForceReceiveBuffer = 33;

    private readonly byte[] _buffer = new byte[8192];
    private readonly int _socket;

    /// <summary>Events queue up from here on.</summary>
    public UeventSocket()
    {
        _socket = Libc.socket(Netlink, DatagramCloseOnExec, KobjectUevent);
        NetlinkAddress kernelEvents = new() { Family = Netlink, Groups = 1 };
        if (_socket < 0 || Libc.bind(_socket, &kernelEvents, sizeof(NetlinkAddress)) < 0)
        {
            throw KernelCalls.Failure("listen to the kernel's events", Marshal.GetLastPInvokeError());
        }

        // A scan of a storage network sends thousands at once.
        int bytes = 32 << 20;
        _ = Libc.setsockopt(_socket, SocketLevel, ForceReceiveBuffer, &bytes, sizeof(int));
    }

    /// <exception cref="IOException">Events were lost. The next process finds out what they were.</exception>
    public Uevent Receive()
    {
        while (true)
        {
            NetlinkAddress sender;
            int senderLength = sizeof(NetlinkAddress);
            nint length;
            fixed (byte* buffer = _buffer)
            {
                length = Libc.recvfrom(_socket, buffer, (nuint)_buffer.Length, 0, &sender, &senderLength);
            }

            if (length < 0 && Marshal.GetLastPInvokeError() is not Libc.EINTR and int errno)
            {
                throw KernelCalls.Failure("receive the kernel's events", errno);
            }

            // Port 0 is the kernel. A forged offline event would take a mounted node out of its group.
            if (length > 0 && sender.Port == 0)
            {
                return Uevent.Parse(_buffer.AsSpan(0, (int)length));
            }
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct NetlinkAddress
    {
        public ushort Family;
        public uint Port;
        public uint Groups;
    }
}
