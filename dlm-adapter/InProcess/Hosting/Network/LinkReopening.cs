using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Follows the first handshake of a link that is new or was closed while idle. A large lock space may open many at once, and
/// their handshakes may wait seconds for the CPU. Reported as a cut, that wait would expel healthy members (L3).
/// </summary>
/// <remarks>A handshake begins only after the peer's machine has accepted the connection, so a real cut is not hidden.</remarks>
internal sealed class LinkReopening
{
    // As long as a peer may take to acknowledge on a link that was open.
    private const long FirstAnswerMs = 3000;

    private volatile bool _wasClosed = true;
    private int _handshakes;
    private long _answerDueMs;

    /// <summary>True during that handshake, and after its success until the first answer is due.</summary>
    public bool IsUnderWay =>
        (_wasClosed && Volatile.Read(ref _handshakes) > 0) || Environment.TickCount64 < Volatile.Read(ref _answerDueMs);

    /// <summary>Counts the link's handshakes, which may run on several paths at once.</summary>
    public StreamUpgrade Watch(StreamUpgrade upgrade) => async (stream, context, cancellation) =>
    {
        Interlocked.Increment(ref _handshakes);
        try
        {
            return await upgrade(stream, context, cancellation).ConfigureAwait(false);
        }
        catch
        {
            Interlocked.Decrement(ref _handshakes);
            throw;
        }
    };

    /// <summary>Takes each report of the link's connection.</summary>
    public void Changed(LinkStatus status)
    {
        Volatile.Write(ref _answerDueMs, _wasClosed && status.IsConnected ? Environment.TickCount64 + FirstAnswerMs : 0);
        Volatile.Write(ref _handshakes, 0);
        _wasClosed = status.IsIdle;
    }
}
