using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Tests.Support.Network;

/// <summary>Copies the frames for one TCP port that enter a bridge, and sends them out of another of its ports later.</summary>
internal static class FrameReplay
{
    private const int Ip = PacketSocket.HeaderBytes + 14;
    private const ushort IPv4 = 0x0800;

    /// <summary>Copies while <paramref name="during"/> runs, and then sends the frames in order. Returns their number.</summary>
    public static async Task<int> RunAsync(Socket entrance, Socket exit, IPEndPoint receiver, Func<Task> during)
    {
        List<byte[]> frames = [];
        using CancellationTokenSource stop = new();
        Task copying = CopyAsync();
        try
        {
            await during();
        }
        finally
        {
            await stop.CancelAsync();
            await copying;
        }

        foreach (byte[] frame in frames)
        {
            await exit.SendAsync(frame);
        }

        return frames.Count;

        async Task CopyAsync()
        {
            byte[] buffer = new byte[128 * 1024];
            try
            {
                while (true)
                {
                    int length = await entrance.ReceiveAsync(buffer, stop.Token);
                    if (IsFor(receiver, buffer.AsSpan(0, length)))
                    {
                        frames.Add(buffer[..length]);
                    }
                }
            }
            catch (OperationCanceledException)
            {
                // The delay is over.
            }
        }
    }

    private static bool IsFor(IPEndPoint receiver, ReadOnlySpan<byte> frame) =>
        frame.Length >= Ip + 40
        && BinaryPrimitives.ReadUInt16BigEndian(frame[(Ip - 2)..]) == IPv4
        && frame[Ip + 9] == (byte)ProtocolType.Tcp
        && new IPAddress(frame.Slice(Ip + 16, 4)).Equals(receiver.Address)
        && BinaryPrimitives.ReadUInt16BigEndian(frame[(Ip + (4 * (frame[Ip] & 15)) + 2)..]) == receiver.Port;
}
