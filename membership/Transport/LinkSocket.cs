using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cluster.Transport;

/// <summary>Socket settings common to both ends.</summary>
internal static class LinkSocket
{
    private const int TcpMaxSegment = 2;
    private const int TcpInfo = 11;
    private const int TcpInfoBytes = 148;
    private const int RetransmitsOffset = 2;
    private const int ProbesOffset = 3;
    private const int UnackedOffset = 24;
    private const int LastAckOffset = 56;
    private const int RoundTripOffset = 68;
    private const int NotSentOffset = 144;
    private const int TcpQuickAck = 12;
    private const int TcpUserTimeout = 18;

    private const int KeepAliveSeconds = 5;

    // The shortest keepalive time that Linux has, and room for its timer's slack and a delayed acknowledgement.
    private const int ProbeAfterSeconds = 1;
    private const int ProbeSlackMs = 250;

    /// <summary>A socket of the endpoint's family; one for IPv6 takes IPv4 too, so that [::] means every address.</summary>
    public static Socket For(EndPoint endPoint) => endPoint.AddressFamily switch
    {
        AddressFamily.Unix => new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
        AddressFamily.Unspecified => new Socket(SocketType.Stream, ProtocolType.Tcp),
        AddressFamily.InterNetwork => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
        AddressFamily family => new Socket(family, SocketType.Stream, ProtocolType.Tcp) { DualMode = true },
    };

    /// <summary>Closes both, whatever an upgraded stream has to say about someone who is gone.</summary>
    public static async ValueTask CloseAsync(Stream? stream, Socket? socket)
    {
        try
        {
            if (stream is not null)
            {
                await stream.DisposeAsync().ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The farewell failed; the socket below is closed all the same.
        }
        finally
        {
            socket?.Dispose();
        }
    }

    /// <summary>
    /// No delay; a peer whose machine is gone is noticed by keepalive when idle and by TCP_USER_TIMEOUT (RFC 5482, tcp(7)) when
    /// data is unacknowledged. A process that merely stands still is neither's business: its kernel goes on acknowledging.
    /// </summary>
    public static void Configure(Socket socket, LinkOptions options)
    {
        if (socket.ProtocolType != ProtocolType.Tcp)
        {
            return;
        }

        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 5);
        if (OperatingSystem.IsLinux())
        {
            // Linux counts the idle time too, and then ignores the number of probes (tcp_keepalive_timer). Without the sum, one
            // lost probe would end a connection, and probes that cross each other get lost on a healthy network.
            int timeoutMs = (KeepAliveSeconds * 1000) + (int)options.WriteTimeout.TotalMilliseconds;
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, BitConverter.GetBytes(timeoutMs));
        }
    }

    /// <summary>Clears TCP_QUICKACK (tcp(7)). The kernel sets it again whenever an acknowledgement has waited for its timer.</summary>
    public static void DeferAcks(Socket socket)
    {
        if (OperatingSystem.IsLinux() && socket.ProtocolType == ProtocolType.Tcp)
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpQuickAck, [0, 0, 0, 0]);
        }
    }

    /// <summary>
    /// How long ago the other end's kernel acknowledged anything (TCP_INFO, tcp(7); offsets of struct tcp_info in linux/tcp.h, which only grows at its
    /// end); null when no acknowledgement is missing, or this can't be told.
    /// </summary>
    public static TimeSpan? Unacknowledged(Socket socket)
    {
        Span<byte> info = stackalloc byte[TcpInfoBytes];
        return TryReadInfo(socket, info) && MemoryMarshal.Read<uint>(info[UnackedOffset..]) != 0
            ? TimeSpan.FromMilliseconds(MemoryMarshal.Read<uint>(info[LastAckOffset..]))
            : null;
    }

    /// <summary>
    /// Whether the kernel holds data that is not acknowledged, and whether it has timed out on it twice in a row. Data that could
    /// not leave at all, for lack of a route, shows as unanswered probes.
    /// </summary>
    public static (bool HasData, bool IsBackingOff) SendState(Socket socket)
    {
        Span<byte> info = stackalloc byte[TcpInfoBytes];
        bool hasData = TryReadInfo(socket, info)
            && (MemoryMarshal.Read<uint>(info[UnackedOffset..]) | MemoryMarshal.Read<uint>(info[NotSentOffset..])) != 0;
        return (hasData, hasData && Math.Max(info[RetransmitsOffset], info[ProbesOffset]) >= 2);
    }

    /// <summary>The payload of a full packet on a connection (TCP_MAXSEG, tcp(7)); 0 if that is not known.</summary>
    public static int SegmentBytes(Socket socket)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        bool isKnown = OperatingSystem.IsLinux()
            && socket.ProtocolType == ProtocolType.Tcp
            && socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpMaxSegment, value) == value.Length;
        return isKnown ? MemoryMarshal.Read<int>(value) : 0;
    }

    /// <summary>Has the kernels test an idle connection every second, which wakes neither process.</summary>
    public static void ProbeWhenIdle(Socket socket)
    {
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProbeAfterSeconds);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is over already.
        }
    }

    /// <summary>
    /// After <see cref="ProbeWhenIdle"/>: zero if the other machine's acknowledgement is overdue, else when to ask again. A
    /// paused process with a full window is probed less often, but its kernel answers.
    /// </summary>
    public static TimeSpan UntilSilent(Socket socket)
    {
        Span<byte> info = stackalloc byte[TcpInfoBytes];
        _ = TryReadInfo(socket, info);
        long leftMs = (ProbeAfterSeconds * 1000L) + ProbeSlackMs + (MemoryMarshal.Read<uint>(info[RoundTripOffset..]) / 1000)
            - MemoryMarshal.Read<uint>(info[LastAckOffset..]);
        bool isUnanswered = MemoryMarshal.Read<uint>(info[UnackedOffset..]) != 0 || info[ProbesOffset] != 0;
        return TimeSpan.FromMilliseconds(leftMs > 0 ? leftMs : isUnanswered ? 0 : ProbeSlackMs);
    }

    /// <summary>Ends both directions: a read under way returns. The socket is still to be closed.</summary>
    public static void ShutDown(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is over already.
        }
    }

    // Fields that the kernel does not have stay 0.
    private static bool TryReadInfo(Socket socket, Span<byte> info)
    {
        try
        {
            return OperatingSystem.IsLinux()
                && socket.ProtocolType == ProtocolType.Tcp
                && socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info) > LastAckOffset;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}
