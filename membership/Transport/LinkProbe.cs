using System.Net;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>Tests a path with a packet of full size, without making a link.</summary>
public static class LinkProbe
{
    /// <summary>The cluster id in the hellos of lock managers.</summary>
    public const string LockManagers = "lock-members";

    /// <summary>The protocol version in those hellos.</summary>
    public const ushort LockManagersVersion = 1;

    /// <summary>So many bytes of a connection show whether it is a probe.</summary>
    internal const int StartBytes = FrameConnection.HeaderBytes + 4;

    // More than a jumbo frame.
    private const int MaxPacketBytes = 10_000;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);

    /// <summary>Connects, exchanges hello and answer, and closes. Needs <see cref="LinkOptions.Key"/> there.</summary>
    /// <param name="identity">This end.</param>
    /// <param name="remote">The node that is expected there.</param>
    /// <param name="endPoint">Where to connect.</param>
    /// <param name="cancellation">The only deadline.</param>
    /// <returns>The listener's <see cref="LinkIdentity.Session"/>.</returns>
    /// <exception cref="SocketException">No connection could be made.</exception>
    /// <exception cref="IOException">What listens there refused the hello or did not answer it.</exception>
    public static async Task<ulong> SessionAtAsync(
        LinkIdentity identity, uint remote, EndPoint endPoint, CancellationToken cancellation)
    {
        using Socket socket = await new Dialer(endPoint, NameCache.Shared).ConnectAsync(cancellation).ConfigureAwait(false);
        using var stream = new NetworkStream(socket);
        await stream.WriteAsync(PacketFor(socket, identity, remote), cancellation).ConfigureAwait(false);
        return await LinkHello.ReadAnswerAsync(new FrameConnection(stream, LinkHello.MaxBytes), cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Whether the other machine acknowledges the packet. Its kernel does, however busy the listener is.</summary>
    /// <param name="socket">Newly connected to a lock manager, or to a daemon of release 0.9.0 or later.</param>
    /// <param name="remote">The node that is expected there.</param>
    /// <param name="timeout">Counted in polls, so a pause of this process does not use it up.</param>
    /// <exception cref="SocketException">The connection was reset.</exception>
    public static async Task<bool> CarriesFullSizeAsync(Socket socket, uint remote, TimeSpan timeout)
    {
        LinkIdentity sender = new()
        {
            ClusterId = LockManagers,
            Node = remote,
            Session = 0,
            ProtocolVersion = LockManagersVersion,
        };
        await socket.SendAsync(PacketFor(socket, sender, remote), SocketFlags.None).ConfigureAwait(false);
        for (TimeSpan waited = TimeSpan.Zero; waited < timeout && IsUnanswered();)
        {
            TimeSpan pause = waited < s_poll ? s_poll / 20 : s_poll;
            await Task.Delay(pause).ConfigureAwait(false);
            waited += pause;
        }

        return !IsUnanswered();

        bool IsUnanswered() => LinkSocket.SendState(socket).HasData && !socket.Poll(0, SelectMode.SelectRead);
    }

    internal static bool IsStart(ReadOnlySpan<byte> bytes) => bytes.Length == StartBytes && bytes.EndsWith("CLNP"u8);

    // The hello and its padding share one segment, so neither arrives without the other. No release reads past the hello.
    private static ReadOnlyMemory<byte> PacketFor(Socket socket, LinkIdentity identity, uint remote)
    {
        byte[] hello = new LinkHello(identity, remote, LinkPriority.Bulk) { Kind = HelloKind.Probe }.Encode();
        int least = FrameConnection.HeaderBytes + hello.Length;
        byte[] packet = new byte[Math.Clamp(LinkSocket.SegmentBytes(socket), least, MaxPacketBytes)];
        FrameConnection.WriteHeader(packet, hello);
        hello.CopyTo(packet, FrameConnection.HeaderBytes);
        return packet;
    }
}
