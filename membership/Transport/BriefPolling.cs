using System.Diagnostics;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>
/// Waits until a socket can be read. While data follows data closely it polls for a moment before it sleeps, because waking a
/// thread takes as long as a round trip on loopback. A connection that is idle, or whose peer is far away, is never polled.
/// </summary>
/// <remarks>For one reader at a time.</remarks>
public sealed class BriefPolling
{
    // A poll in vain may have kept the sender off this processor. So many waits go without one afterwards, and twice as
    // many after each further miss: while both share a CPU, every poll is in vain.
    private const int WaitsAfterMiss = 8;
    private const int MaxWaitsAfterMiss = 512;

    private static readonly TimeSpan s_longestPoll = TimeSpan.FromMicroseconds(60);
    private static readonly TimeSpan s_shortWait = TimeSpan.FromMicroseconds(100);

    private int _waitsWithout = 1;
    private int _waitsAfterMiss = WaitsAfterMiss;

    /// <summary>Returns when a read would not block.</summary>
    /// <exception cref="SocketException">The socket has failed.</exception>
    public void WaitUntilReadable(Socket socket) =>
        Wait(socket, static (socket, timeout) => socket.Poll(timeout, SelectMode.SelectRead) ? 1 : 0);

    /// <summary>The same for any source. Its poll takes 0 or <see cref="Timeout.Infinite"/>, and counts what is ready.</summary>
    internal int Wait<T>(T source, Func<T, int, int> poll)
    {
        long start = Stopwatch.GetTimestamp();
        if (_waitsWithout == 0 && Environment.ProcessorCount > 1)
        {
            bool hasWaited = false;
            do
            {
                if (poll(source, 0) is > 0 and int found)
                {
                    _waitsAfterMiss = hasWaited ? WaitsAfterMiss : _waitsAfterMiss; // What was there already proves nothing.
                    return found;
                }

                hasWaited = true;
            }
            while (Stopwatch.GetElapsedTime(start) < s_longestPoll);

            _waitsWithout = _waitsAfterMiss;
            _waitsAfterMiss = Math.Min(2 * _waitsAfterMiss, MaxWaitsAfterMiss);
        }

        int ready = poll(source, Timeout.Infinite);
        _waitsWithout = Math.Max(_waitsWithout - 1, Stopwatch.GetElapsedTime(start) < s_shortWait ? 0 : 1);
        return ready;
    }
}
