using System.Net.Sockets;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>A reader of server-sent events with as little of its own as possible: it notes when each event's <c>id</c> line came.</summary>
internal sealed class SseReader(Socket socket) : IDisposable
{
    private byte[] _begun = [];

    /// <summary>Its connection.</summary>
    public Socket Socket => socket;

    /// <summary>When each event came, in order (<see cref="System.Diagnostics.Stopwatch.GetTimestamp"/>).</summary>
    public List<long> Heard { get; } = [];

    /// <summary>How many of them told that a node is down.</summary>
    public int Downs { get; private set; }

    /// <summary>Takes what came at a time. What follows the last line end is kept until the rest of the line comes.</summary>
    public void Take(ReadOnlySpan<byte> bytes, long now)
    {
        if (_begun.Length > 0)
        {
            byte[] whole = [.. _begun, .. bytes];
            _begun = [];
            bytes = whole;
        }

        int end;
        while ((end = bytes.IndexOf((byte)'\n')) >= 0)
        {
            ReadOnlySpan<byte> line = bytes[..end];
            if (line.StartsWith("id: "u8))
            {
                Heard.Add(now);
            }
            else if (line.StartsWith("data: "u8) && line.IndexOf("\"cluster.node-down\""u8) >= 0)
            {
                Downs++;
            }

            bytes = bytes[(end + 1)..];
        }

        _begun = bytes.Length > 0 ? bytes.ToArray() : _begun;
    }

    public void Dispose() => socket.Dispose();
}
