namespace Cluster.DotNext;

/// <summary>
/// Puts a leader's snapshot together and has it saved. DotNext is handed it only then: it handles no heartbeat while it installs
/// one.
/// </summary>
internal sealed class SnapshotReceiver(Replica replica)
{
    private IncomingSnapshot? _incoming;

    // The whole snapshot as one chunk, from when it is complete until DotNext has decided about it.
    private RaftMessage? _whole;
    private bool _isSaved;

    public void Receive(in RaftMessage chunk)
    {
        // A heartbeat brings a later term, or ends an earlier one.
        if (chunk.Term != replica.Log.Term
            || chunk.Snapshot is not { Bytes: >= 0 } meta
            || meta.Bytes > replica.Options.MaxSnapshotBytes
            || meta.Term > chunk.Term)
        {
            return;
        }

        if (meta.Index <= replica.Log.Commit)
        {
            _incoming = null;
            replica.Follower.Answer(chunk with { Index = meta.Index }, isAccepted: true);
        }
        else if (_whole is null)
        {
            Take(chunk, meta);
        }
    }

    public void Finished(SnapshotMeta meta, bool isSaved)
    {
        if (_whole is not { } whole || whole.Snapshot != meta || _isSaved)
        {
            return;
        }

        if (isSaved)
        {
            _isSaved = true;
            replica.Enqueue(whole);
        }
        else
        {
            // The bytes stay: the leader's next offer makes another attempt.
            _whole = null;
        }
    }

    /// <summary>DotNext has installed the snapshot, or has no use for it.</summary>
    public void Decided(in RaftMessage whole, bool isInstalled)
    {
        (_incoming, _whole, _isSaved) = (null, null, false);
        if (isInstalled)
        {
            replica.Follower.Answer(whole, isAccepted: true);
        }
    }

    private void Take(in RaftMessage chunk, SnapshotMeta meta)
    {
        _incoming = _incoming?.Meta == meta ? _incoming : new IncomingSnapshot(meta);
        _incoming.Accept(chunk.Offset, chunk.Data.Span, chunk.Checksum);
        if (_incoming.IsSound)
        {
            _whole = chunk with { Index = meta.Index, Data = _incoming.State };
            replica.Outbox.SnapshotSaves.Add(new Snapshot(meta, _incoming.State));
        }
        else if (_incoming.IsComplete)
        {
            _incoming = new IncomingSnapshot(meta);
        }

        RaftMessage message =
            RaftMessage.SnapshotResponse(replica.Self, chunk.From, chunk.Term, 0, _incoming.Received, isBehind: false);
        replica.Log.Send(message with { Session = chunk.Session });
    }
}
