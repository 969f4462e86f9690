using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>
/// The switch port behind which the BMCs are. It passes UDP datagrams to those BMCs on the host's loopback that were added, and
/// nothing else, so guests have no other path out.
/// </summary>
/// <param name="deliver">Sends an Ethernet frame to the guest with that number.</param>
internal sealed class BmcGateway(Action<int, byte[]> deliver) : IDisposable
{
    public const int Port = 254;

    // Offsets in an Ethernet frame with an IPv4 header that has no options.
    private const int Ip = 14;
    private const int Udp = Ip + 20;
    private const int Payload = Udp + 8;

    private const int MaxFlows = 128;

    private readonly Dictionary<int, IPEndPoint> _bmcs = [];
    private readonly OrderedDictionary<(int Guest, int Source, int Bmc), Socket> _flows = [];

    /// <summary>Returns the address at which guests reach a BMC.</summary>
    public IPEndPoint Add(IPEndPoint bmc)
    {
        lock (_flows)
        {
            _bmcs[bmc.Port] = bmc;
        }

        return new IPEndPoint(IPAddress.Parse(GuestNetwork.AddressOf(Port)), bmc.Port);
    }

    public void Send(int guest, ReadOnlySpan<byte> frame)
    {
        if (frame.Length < Payload || Read(frame, 12) != 0x0800 || frame[Ip] != 0x45 || frame[Ip + 9] != (int)ProtocolType.Udp)
        {
            return;
        }

        (int Guest, int Source, int Bmc) key = (guest, Read(frame, Udp), Read(frame, Udp + 2));
        lock (_flows)
        {
            if (!_bmcs.TryGetValue(key.Bmc, out IPEndPoint? bmc))
            {
                return;
            }

            // The most recently used flow is the last.
            if (!_flows.Remove(key, out Socket? flow))
            {
                flow = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
                flow.Connect(bmc);
                _ = ReturnAsync(guest, flow, frame[..Payload].ToArray());
            }

            _flows.Add(key, flow);
            if (_flows.Count > MaxFlows)
            {
                _flows.GetAt(0).Value.Dispose();
                _flows.RemoveAt(0);
            }

            flow.Send(frame[Payload..Math.Clamp(Udp + Read(frame, Udp + 4), Payload, frame.Length)], SocketFlags.None, out _);
        }
    }

    public void Dispose()
    {
        lock (_flows)
        {
            _bmcs.Clear();
            foreach (Socket flow in _flows.Values)
            {
                flow.Dispose();
            }
        }
    }

    private static int Read(ReadOnlySpan<byte> frame, int at) => BinaryPrimitives.ReadUInt16BigEndian(frame[at..]);

    private static void Write(byte[] frame, int at, int value) =>
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(at), (ushort)value);

    /// <summary>The request's headers with both ends exchanged. A UDP checksum of 0 means none.</summary>
    private static byte[] Answer(ReadOnlySpan<byte> request, ReadOnlySpan<byte> payload)
    {
        byte[] frame =
        [
            .. request[6..12], .. request[..6], 0x08, 0x00,
            0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, (byte)ProtocolType.Udp, 0, 0,
            .. request.Slice(Ip + 16, 4), .. request.Slice(Ip + 12, 4),
            .. request.Slice(Udp + 2, 2), .. request.Slice(Udp, 2), 0, 0, 0, 0,
            .. payload,
        ];
        Write(frame, Ip + 2, frame.Length - Ip);
        Write(frame, Udp + 4, frame.Length - Udp);
        int sum = 0;
        for (int at = Ip; at < Udp; at += 2)
        {
            sum += Read(frame, at);
            sum = (sum & 0xFFFF) + (sum >> 16);
        }

        Write(frame, Ip + 10, ~sum);
        return frame;
    }

    private async Task ReturnAsync(int guest, Socket flow, byte[] request)
    {
        byte[] buffer = new byte[1024];
        while (true)
        {
            try
            {
                int length = await flow.ReceiveAsync(buffer.AsMemory()).ConfigureAwait(false);
                deliver(guest, Answer(request, buffer.AsSpan(0, length)));
            }
            catch (SocketException refused) when (refused.SocketErrorCode == SocketError.ConnectionRefused)
            {
                // The BMC is not running.
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }
}
