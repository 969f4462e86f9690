using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Cluster.Tests.Support.Network;

/// <summary>
/// A slow hub, for kernels without netem: each frame that arrives at one port is sent out of all others a fixed time later.
/// It uses packet sockets (packet(7)), which see a frame before the bridge does.
/// </summary>
internal sealed class FrameDelay : IAsyncDisposable
{
    private const int PacketLevel = 263;
    private const int IgnoreOutgoing = 23;

    /// <summary>PACKET_VNET_HDR. A veth leaves checksums and segmentation undone, and this header passes that on.</summary>
    private const int OffloadHeader = 15;

    private readonly Channel<(Socket From, byte[] Frame, long At)> _frames =
        Channel.CreateBounded<(Socket, byte[], long)>(10_000);

    private readonly CancellationTokenSource _stop = new();
    private readonly Socket[] _ports;
    private readonly Task _relay;

    public FrameDelay(NetworkNamespace inside, IEnumerable<int> interfaces, TimeSpan delay)
    {
        _ports = [.. interfaces.Select(index => inside.Enter(() => Open(index)))];
        _relay = Task.WhenAll(_ports.Select(ReceiveAsync).Append(SendAsync(delay)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _relay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(_ports, port => port.Dispose());
        _stop.Dispose();
        if (_relay.Exception is { } failure)
        {
            throw new InvalidOperationException($"the relay of frames failed: {failure.Message}", failure);
        }
    }

    private static Socket Open(int index)
    {
        Socket socket = new(AddressFamily.Packet, SocketType.Raw, ProtocolType.Unspecified);
        socket.SetRawSocketOption(PacketLevel, OffloadHeader, BitConverter.GetBytes(1));
        socket.SetRawSocketOption(PacketLevel, IgnoreOutgoing, BitConverter.GetBytes(1));
        socket.Bind(new LinkEndPoint(index));
        return socket;
    }

    private async Task ReceiveAsync(Socket port)
    {
        byte[] buffer = new byte[128 * 1024];
        while (true)
        {
            int length = await port.ReceiveAsync(buffer, _stop.Token);
            await _frames.Writer.WriteAsync((port, buffer[..length], Stopwatch.GetTimestamp()), _stop.Token);
        }
    }

    private async Task SendAsync(TimeSpan delay)
    {
        await foreach ((Socket from, byte[] frame, long at) in _frames.Reader.ReadAllAsync(_stop.Token))
        {
            while (delay - Stopwatch.GetElapsedTime(at) is { Ticks: > 0 } rest)
            {
                await Task.Delay((int)Math.Ceiling(rest.TotalMilliseconds), _stop.Token);
            }

            foreach (Socket port in _ports.Where(port => port != from))
            {
                await port.SendAsync(frame, _stop.Token);
            }
        }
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
