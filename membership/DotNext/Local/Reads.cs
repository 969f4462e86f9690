namespace Cluster.DotNext;

/// <summary>
/// Linearizable reads (ReadIndex, Raft thesis §6.4). DotNext's barrier on a follower completes although the leader has no
/// majority, so a follower asks the leader, and the leader answers once a majority has answered a heartbeat that was sent after
/// the question.
/// </summary>
internal sealed class Reads(Replica replica)
{
    private const int MaxWaiting = 16 * 1024;

    private readonly Queue<Waiting> _unconfirmed = new();
    private readonly Dictionary<ulong, Forwarded> _forwarded = [];
    private ulong _question = new SplitMix64(replica.Options.Seed ^ (ulong)replica.Now.Nanoseconds).Next();
    private bool _needsHeartbeats;

    public bool IsIdle => _unconfirmed.Count + _forwarded.Count == 0;

    /// <inheritdoc cref="IReplicatedLog.TryRead"/>
    public bool TryRead(ulong context)
    {
        if (replica.Tenure is not null)
        {
            return TryConfirm(replica.Self, context);
        }

        NodeId leader = replica.Follower.Leader;
        if (leader.IsNone || _forwarded.Count >= MaxWaiting)
        {
            return false;
        }

        _forwarded.Add(++_question, new Forwarded(context, leader, replica.Now + replica.Options.ElectionTimeoutMax));
        replica.Log.Send(RaftMessage.ReadRequest(replica.Self, leader, replica.Log.Term, _question));
        return true;
    }

    public void Receive(in RaftMessage message)
    {
        if (message.Kind == RaftMessageKind.ReadRequest)
        {
            if (!TryConfirm(message.From, message.Context))
            {
                Answer(message.From, new ReadResult(message.Context, LogIndex.Zero, IsRefused: true));
            }
        }
        else if (_forwarded.Remove(message.Context, out Forwarded read))
        {
            Answer(replica.Self, new ReadResult(read.Context, message.Index, message.Rejected));
        }
    }

    /// <summary>
    /// Sends one round of heartbeats for all new reads, and answers those that are confirmed or can't be any more.
    /// </summary>
    public void Advance()
    {
        Tenure? tenure = replica.Tenure;
        if (_needsHeartbeats)
        {
            _needsHeartbeats = false;
            tenure?.SendHeartbeats();
        }

        while (_unconfirmed.TryPeek(out Waiting read) && (read.Tenure != tenure || IsConfirmed(read)))
        {
            _unconfirmed.Dequeue();
            Answer(read.Asker, new ReadResult(read.Context, read.Index, IsRefused: read.Tenure != tenure));
        }
    }

    public void Tick()
    {
        foreach ((ulong question, Forwarded read) in _forwarded)
        {
            if (replica.Now >= read.Deadline || read.Leader != replica.Follower.Leader)
            {
                _forwarded.Remove(question);
                Answer(replica.Self, new ReadResult(read.Context, LogIndex.Zero, IsRefused: true));
            }
        }
    }

    private bool IsConfirmed(in Waiting read)
    {
        bool isConfirmed = read.Tenure.ConfirmedAt() >= read.AskedAt;
        if (Mutants.IsOn(replica.Mutations, DotNextMutations.ReadsUnconfirmed))
        {
            isConfirmed = true;
        }

        return isConfirmed;
    }

    private bool TryConfirm(NodeId asker, ulong context)
    {
        if (replica.Tenure is not { } tenure || _unconfirmed.Count >= MaxWaiting)
        {
            return false;
        }

        LogIndex index = tenure.IsBarrierCommitted ? replica.Log.Commit : tenure.Barrier;
        _unconfirmed.Enqueue(new Waiting(tenure, asker, context, index, replica.Now));
        _needsHeartbeats = true;
        return true;
    }

    private void Answer(NodeId asker, ReadResult result)
    {
        if (asker == replica.Self)
        {
            replica.Outbox.Reads.Add(result);
            replica.Gate.Ask(Errands.News);
            return;
        }

        replica.Log.Send(result.IsRefused
            ? RaftMessage.ReadRefusal(replica.Self, asker, replica.Log.Term, result.Context)
            : RaftMessage.ReadResponse(replica.Self, asker, replica.Log.Term, result.Context, result.Index));
    }

    private readonly record struct Waiting(Tenure Tenure, NodeId Asker, ulong Context, LogIndex Index, MonotonicTime AskedAt);

    private readonly record struct Forwarded(ulong Context, NodeId Leader, MonotonicTime Deadline);
}
