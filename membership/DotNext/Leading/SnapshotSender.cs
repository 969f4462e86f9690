namespace Cluster.DotNext;

/// <summary>
/// Sends one snapshot to one peer in chunks, a window at a time, and goes on from what has arrived after a loss.
/// </summary>
internal sealed class SnapshotSender(Replica replica, NodeId peer, ulong session, Snapshot snapshot)
{
    private long _sent;
    private long _arrived;
    private MonotonicTime _resendAt = MonotonicTime.DistantPast;

    public LogIndex Index => snapshot.Meta.Index;

    public void Arrived(long bytes)
    {
        if (bytes < 0 || bytes > snapshot.State.Length || bytes == _arrived)
        {
            return;
        }

        // Fewer than before: the peer has restarted.
        _sent = bytes < _arrived ? bytes : Math.Max(_sent, bytes);
        _arrived = bytes;
        _resendAt = replica.Now + replica.Options.ElectionTimeoutMin;
        FillWindow();
    }

    public void Tick()
    {
        if (replica.Now >= _resendAt)
        {
            _resendAt = replica.Now + replica.Options.ElectionTimeoutMin;
            _sent = _arrived;

            // Empty when all has arrived: it asks whether the snapshot is installed.
            SendChunk();
        }
    }

    private void FillWindow()
    {
        while (_sent < snapshot.State.Length && _sent - _arrived < replica.Options.MaxInflightSnapshotBytes)
        {
            SendChunk();
        }
    }

    private void SendChunk()
    {
        int length = (int)Math.Min(replica.Options.SnapshotChunkBytes, snapshot.State.Length - _sent);
        ReadOnlyMemory<byte> data = snapshot.State.Slice((int)_sent, length);
        RaftMessage chunk =
            RaftMessage.SnapshotChunk(replica.Self, peer, replica.Log.Term, snapshot.Meta, 0, _sent, data, Crc32C.Of(data.Span));
        replica.Log.Send(chunk with { Session = session });
        _sent += length;
    }
}
