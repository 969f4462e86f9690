using System.Runtime.InteropServices;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Receives the kernel's events from netlink. It stays open until the process ends.</summary>
internal sealed unsafe class UeventSocket
{
    private const int Netlink = 16;
    private const int DatagramCloseOnExec = 2 | 0x80000;
    private const int KobjectUevent = 15;
    private const int SocketLevel = 1;
    private const int ForceReceiveBuffer = 33;

    private readonly byte[] _buffer = new byte[8192];
    private readonly int _socket;

    /// <summary>Events queue up from here on.</summary>
    public UeventSocket()
    {
        _socket = Libc.Socket(Netlink, DatagramCloseOnExec, KobjectUevent);
        NetlinkAddress kernelEvents = new() { Family = Netlink, Groups = 1 };
        if (_socket < 0 || Libc.Bind(_socket, &kernelEvents, sizeof(NetlinkAddress)) < 0)
        {
            throw Libc.Failure("listen to the kernel's events", Marshal.GetLastPInvokeError());
        }

        // A scan of a storage network sends thousands at once.
        int bytes = 32 << 20;
        _ = Libc.SetSocketOption(_socket, SocketLevel, ForceReceiveBuffer, &bytes, sizeof(int));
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
                length = Libc.Receive(_socket, buffer, (nuint)_buffer.Length, 0, &sender, &senderLength);
            }

            if (length < 0 && Marshal.GetLastPInvokeError() is not Libc.Interrupted and int errno)
            {
                throw Libc.Failure("receive the kernel's events", errno);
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
