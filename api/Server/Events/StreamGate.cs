using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Events;

/// <summary>
/// Bounds how many event streams and waiting requests are open: each holds memory as long as its reader likes. The Unix socket has places of its own, which no viewer by TCP can take.
/// </summary>
internal sealed class StreamGate(ApiLimits limits)
{
    private readonly Room _remote = new();
    private readonly Room _local = new();

    /// <summary>How many are open.</summary>
    public int Open => Volatile.Read(ref _remote.Open) + Volatile.Read(ref _local.Open);

    /// <param name="isLocal">Whether the request came by the Unix socket.</param>
    /// <exception cref="ProblemException">Too many are open.</exception>
    public IDisposable Enter(bool isLocal)
    {
        Room room = isLocal ? _local : _remote;
        if (Interlocked.Increment(ref room.Open) > limits.Streams)
        {
            Interlocked.Decrement(ref room.Open);
            throw Problems.TooManyStreams(limits.Streams);
        }

        return new Place(room);
    }

    private sealed class Room
    {
        public int Open;
    }

    private sealed class Place(Room room) : IDisposable
    {
        private int _left;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0)
            {
                Interlocked.Decrement(ref room.Open);
            }
        }
    }
}
