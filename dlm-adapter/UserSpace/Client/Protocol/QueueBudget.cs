namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>Bounds the memory of messages that wait to be sent, for each connection and for all that share this object.</summary>
/// <param name="maxBytesEach">The most that one connection may queue.</param>
/// <param name="maxBytesTogether">Beyond this total, connections that are far behind may queue no more.</param>
internal sealed class QueueBudget(long maxBytesEach, long maxBytesTogether = long.MaxValue)
{
    /// <summary>The default for one connection.</summary>
    public const long DefaultBytesEach = 16 * 1024 * 1024;

    // A connection that keeps up never fails because others have used the total.
    private const long GuaranteedBytes = 64 * 1024;

    private long _total;

    /// <summary>Counts queued bytes, or with a negative number bytes that were sent or dropped.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _total, bytes);

    /// <summary>Whether a connection may have so many bytes queued.</summary>
    public bool Allows(long queuedBytes) =>
        queuedBytes <= maxBytesEach && (queuedBytes <= GuaranteedBytes || Volatile.Read(ref _total) <= maxBytesTogether);
}
