using System.Net;
using System.Net.Sockets;

namespace Cluster.Tests.Support.Network;

/// <summary>A packet socket (packet(7)) on a port of a bridge. It sees a frame before the bridge does.</summary>
internal static class PacketSocket
{
    /// <summary>The size of the offload header, which precedes each frame.</summary>
    public const int HeaderBytes = 10;

    private const int PacketLevel = 263;
    private const int IgnoreOutgoing = 23;

    /// <summary>PACKET_VNET_HDR. A veth leaves checksums and segmentation undone, and this header passes that on.</summary>
    private const int OffloadHeader = 15;

    public static Socket Open(int index)
    {
        Socket socket = new(AddressFamily.Packet, SocketType.Raw, ProtocolType.Unspecified);
        socket.SetRawSocketOption(PacketLevel, OffloadHeader, BitConverter.GetBytes(1));
        socket.SetRawSocketOption(PacketLevel, IgnoreOutgoing, BitConverter.GetBytes(1));
        socket.Bind(new LinkEndPoint(index));
        return socket;
    }

    /// <summary>A sockaddr_ll for all protocols on one interface.</summary>
    private sealed class LinkEndPoint(int index) : EndPoint
    {
        private const byte AllProtocols = 3;

        public override AddressFamily AddressFamily => AddressFamily.Packet;

        public override EndPoint Create(SocketAddress socketAddress) => this;

        public override SocketAddress Serialize()
        {
            SocketAddress address = new(AddressFamily.Packet, 20) { [3] = AllProtocols };
            BitConverter.GetBytes(index).CopyTo(address.Buffer[4..]);
            return address;
        }
    }
}
