using System.Buffers;
using System.Text;

namespace Cluster.Fencing.Exec;

/// <summary>
/// What an agent prints, read without end and kept within bounds: the beginning, where a description stands, and the end, where the
/// reason of a failure stands. What is between is read and dropped, so that the agent does not block.
/// </summary>
internal sealed class AgentOutput
{
    /// <summary>Bytes kept of the beginning.</summary>
    internal const int HeadLength = 192 * 1024;

    /// <summary>Bytes kept of the end.</summary>
    internal const int TailLength = 32 * 1024;

    /// <summary>Bytes after which an agent is no longer believed to have anything to say.</summary>
    internal const long FloodLength = 16L * 1024 * 1024;

    private readonly ArrayBufferWriter<byte> _head = new();
    private readonly byte[] _tail = new byte[TailLength];
    // What an agent left behind may still print while the text is taken.
    private readonly Lock _lock = new();
    private long _total;

    /// <summary>Whether something was dropped.</summary>
    public bool Cut => Volatile.Read(ref _total) > HeadLength + TailLength;

    /// <summary>What was kept. Bytes that are no UTF-8 show as replacement characters.</summary>
    public string Text
    {
        get
        {
            lock (_lock)
            {
                return Join();
            }
        }
    }

    /// <summary>Reads to the end. Calls <paramref name="flooded"/> once when it becomes too much, and goes on reading.</summary>
    public async Task ReadAsync(Stream stream, Action flooded)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            int count;
            while ((count = await stream.ReadAsync(buffer).ConfigureAwait(false)) > 0)
            {
                var before = _total;
                Keep(buffer.AsSpan(0, count));
                if (before <= FloodLength && _total > FloodLength)
                {
                    flooded();
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The pipe was closed on our side while something that the agent left behind still held its other end.
        }
    }

    internal void Keep(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            Add(bytes);
        }
    }

    private string Join()
    {
        var behindHead = _total - _head.WrittenCount;
        var kept = (int)Math.Min(behindHead, TailLength);
        var first = behindHead - kept;
        var tail = new byte[kept];
        for (var at = 0; at < kept; at++)
        {
            tail[at] = _tail[(first + at) % TailLength];
        }

        // Where nothing was dropped the two are one text, and a character may lie across their border.
        return Cut
            ? $"{Encoding.UTF8.GetString(_head.WrittenSpan)}\n[...]\n{Encoding.UTF8.GetString(tail)}"
            : Encoding.UTF8.GetString([.. _head.WrittenSpan, .. tail]);
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        var intoHead = (int)Math.Min(bytes.Length, HeadLength - _head.WrittenCount);
        _head.Write(bytes[..intoHead]);
        var behindHead = _total + intoHead - _head.WrittenCount;
        _total += bytes.Length;
        foreach (var value in bytes[intoHead..])
        {
            _tail[behindHead++ % TailLength] = value;
        }
    }
}
