using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>
/// The guests' Ethernet switch, whose links can be cut. Each guest connects through a Unix socket, so the host's network carries
/// none of it. The last byte of a MAC or IP address is the number of its port.
/// </summary>
public sealed class GuestNetwork
{
    /// <summary>QEMU puts each frame's length before it, in big-endian order.</summary>
    private const int LengthBytes = 4;

    private const int MaxFrameBytes = 65536;
    private const int EthernetHeaderBytes = 14;

    private readonly ConcurrentDictionary<int, Socket> _ports = new();
    private readonly ConcurrentDictionary<(int, int), bool> _cuts = new();
    private readonly int _guests;
    private volatile bool _bmcsReachable = true;

    internal GuestNetwork(int guests)
    {
        _guests = guests;
        Gateway = new BmcGateway(Inject);
    }

    /// <summary>False stands for a fence device that breaks while the cluster runs.</summary>
    public bool BmcsReachable
    {
        get => _bmcsReachable;
        set => _bmcsReachable = value;
    }

    internal BmcGateway Gateway { get; }

    /// <summary>Cuts a guest off from the other guests. It still reaches the BMCs and the shared disks.</summary>
    public void Isolate(Guest guest)
    {
        for (int other = 1; other <= _guests; other++)
        {
            _cuts[Link(guest.Node.Id, other)] = true;
        }
    }

    /// <summary>Cuts the link between two guests, in both directions.</summary>
    public void Cut(Guest one, Guest other) => _cuts[Link(one.Node.Id, other.Node.Id)] = true;

    /// <summary>Restores all links between guests.</summary>
    public void Heal() => _cuts.Clear();

    internal static string AddressOf(int port) => $"10.77.0.{port}";

    internal static string MacOf(int port) => $"52:54:00:77:00:{port:x2}";

    /// <summary>Forwards what a guest sends, until its QEMU ends.</summary>
    internal void Attach(int port, Socket cable)
    {
        _ports[port] = cable;
        new Thread(() => Forward(port, cable)) { IsBackground = true, Name = "guest link" }.Start();
    }

    private static (int, int) Link(int one, int other) => (Math.Min(one, other), Math.Max(one, other));

    private void Forward(int from, Socket cable)
    {
        byte[] buffer = new byte[LengthBytes + MaxFrameBytes];
        using BufferedStream frames = new(new NetworkStream(cable, ownsSocket: true), MaxFrameBytes);
        try
        {
            while (true)
            {
                frames.ReadExactly(buffer, 0, LengthBytes);
                int length = BinaryPrimitives.ReadInt32BigEndian(buffer);
                if (length is < EthernetHeaderBytes or > MaxFrameBytes)
                {
                    throw new IOException($"guest {from} sent a frame of {length} bytes");
                }

                frames.ReadExactly(buffer, LengthBytes, length);
                Switch(from, buffer.AsSpan(0, LengthBytes + length));
            }
        }
        catch (IOException)
        {
            _ports.TryRemove(new KeyValuePair<int, Socket>(from, cable));
        }
    }

    private void Switch(int from, ReadOnlySpan<byte> packet)
    {
        ReadOnlySpan<byte> frame = packet[LengthBytes..];
        bool isMulticast = (frame[0] & 1) != 0;
        if (!isMulticast && frame[5] == BmcGateway.Port && _bmcsReachable)
        {
            Gateway.Send(from, frame);
        }

        for (int to = 1; to <= _guests; to++)
        {
            if (to != from && (isMulticast || frame[5] == to) && !_cuts.ContainsKey(Link(from, to)))
            {
                Deliver(to, packet);
            }
        }
    }

    private void Inject(int to, byte[] frame)
    {
        byte[] packet = [0, 0, 0, 0, .. frame];
        BinaryPrimitives.WriteInt32BigEndian(packet, frame.Length);
        Deliver(to, packet);
    }

    /// <summary>Drops the frame if the guest's socket is full: one that hangs must not hold up the others.</summary>
    private void Deliver(int to, ReadOnlySpan<byte> packet)
    {
        if (!_ports.TryGetValue(to, out Socket? cable))
        {
            return;
        }

        try
        {
            lock (cable)
            {
                // A Unix socket counts as writable only while most of its buffer is free, so the send does not block.
                if (cable.Poll(0, SelectMode.SelectWrite))
                {
                    cable.Send(packet);
                }
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The guest has just gone off.
        }
    }
}
