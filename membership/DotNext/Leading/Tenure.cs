using System.Runtime.InteropServices;

namespace Cluster.DotNext;

/*
How an entry is committed. DotNext's leader works in rounds: it takes the last index of the log as the round's checkpoint, asks
every member, and commits the median of the answers that it has when a majority has given one. Three rules make that safe and
live:

1. A member counts in a round only if its disk holds the checkpoint (PeerFeed). All counted answers are equal then, and their
   median is the checkpoint only if they are a majority. A lower answer, such as a snapshot's, would make a minority's index the
   median.
2. DotNext counts the leader at once. So what it decides takes effect only when the leader's own disk holds it too (Advance).
3. Proposals enter the log one batch at a time, when the batch before is decided. The checkpoint then stands still until slow
   disks have reached it; one that moved with every proposal would never be reached under load.
*/

/// <summary>One term in which DotNext has made this node the leader.</summary>
internal sealed class Tenure
{
    private readonly Replica _replica;
    private readonly List<PeerFeed> _peers = [];
    private readonly List<LogEntry> _queued = [];
    private long _queuedBytes;

    public Tenure(Replica replica)
    {
        _replica = replica;
        Term = Log.Term;
        Since = replica.Now;
        FirstAnswersAt = Since + replica.Elections.SinceAsked;
        Barrier = Log.Entries.LastIndex;
        Decided = Log.Commit;
        FollowConfiguration();
    }

    public Term Term { get; }

    public MonotonicTime Since { get; }

    /// <summary>When the first answers arrive, if they take as long as the votes did.</summary>
    public MonotonicTime FirstAnswersAt { get; }

    /// <summary>The empty entry with which DotNext began the term.</summary>
    public LogIndex Barrier { get; }

    public bool IsBarrierCommitted => Log.Commit >= Barrier;

    /// <summary>What DotNext has committed.</summary>
    public LogIndex Decided { get; private set; }

    /// <summary>False from a change of voters until no round can still be counting the former ones.</summary>
    public bool IsRosterSettled { get; set; } = true;

    /// <summary>The greatest <see cref="ReplicatedLogStatus.ConfirmedUntil"/> that was published.</summary>
    public MonotonicTime Published { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>When peers are to be notified of the commit index, unless the next entries have carried it by then.</summary>
    public MonotonicTime NoticeAt { get; private set; } = MonotonicTime.DistantFuture;

    /// <summary>The last proposal, in the log or not yet.</summary>
    public LogIndex LastIndex => Log.Entries.LastIndex + (ulong)_queued.Count;

    public bool IsIdle => Log.Commit == LastIndex && _peers.TrueForAll(peer => peer.IsVoter && peer.Match == Log.Commit);

    private LocalLog Log => _replica.Log;

    public PeerFeed? Find(NodeId node)
    {
        foreach (PeerFeed peer in _peers)
        {
            if (peer.Id == node)
            {
                return peer;
            }
        }

        return null;
    }

    public bool TryPropose(ReadOnlyMemory<byte> payload, out LogIndex index)
    {
        index = LogIndex.Zero;
        if (_queued.Count > 0 && _queuedBytes + payload.Length > _replica.Options.MaxUncommittedBytes)
        {
            return false;
        }

        index = LastIndex.Next;
        _queued.Add(new LogEntry(index, Term, EntryKind.Command, payload));
        _queuedBytes += payload.Length;
        return true;
    }

    /// <summary>Puts a configuration in the log, and so in force.</summary>
    public LogIndex Reconfigure(ClusterConfiguration next)
    {
        IsRosterSettled &= next.Voters.AsSpan().SequenceEqual(Log.Configuration.Voters.AsSpan());
        _queued.Add(new LogEntry(LastIndex.Next, Term, EntryKind.Configuration, ConfigurationCodec.Encode(next)));
        AppendQueued();
        FollowConfiguration();
        return LastIndex;
    }

    /// <summary>A round of DotNext has committed.</summary>
    public void Decide(LogIndex index)
    {
        if (IsRosterSettled && index > Decided && index >= Barrier)
        {
            Decided = index;
            ReleaseRound();
            Advance();
        }
    }

    /// <summary>Commits what is decided and on this node's disk, and begins the next batch.</summary>
    public void Advance()
    {
        // DotNext counts this node before its sync. Until the barrier is on this disk, entries of older terms are not safe
        // (Raft, figure 8).
        LogIndex through = Decided < Log.Entries.DurableIndex ? Decided : Log.Entries.DurableIndex;
        if (through >= Barrier && through > Log.Commit)
        {
            Log.CommitThrough(through);
            ScheduleNotice();
        }

        if (_queued.Count > 0 && Decided == Log.Entries.LastIndex)
        {
            AppendQueued();
        }
    }

    public void Receive(in RaftMessage answer)
    {
        if (Find(answer.From) is not { } peer)
        {
            return;
        }

        if (answer.Kind == RaftMessageKind.FoundingRequest)
        {
            peer.Disk.Asked(answer);
        }
        else if (answer.Term == Term)
        {
            peer.Receive(answer);
            if (peer.NeedsNotice)
            {
                ScheduleNotice();
            }
        }
        else if (answer.Term > Term && Log.Configuration.IsMember(peer.Id))
        {
            // DotNext drops an answer that comes after its round's majority, so this node would never get back in.
            _replica.Elections.Heard(answer.Term);
            _replica.StepDown();
        }
    }

    public void Tick()
    {
        bool notifies = _replica.Now >= NoticeAt;
        NoticeAt = notifies ? MonotonicTime.DistantFuture : NoticeAt;
        _peers.RemoveAll(static peer => peer.IsOver);
        foreach (PeerFeed peer in _peers)
        {
            peer.Tick(notifies);
        }

        // DotNext steps down by itself without a majority, unless its rounds have stopped.
        if (_replica.Now > OfMajority(_replica.Now, static peer => peer.AnsweredAt) + (2 * _replica.Options.ElectionTimeoutMax))
        {
            _replica.StepDown();
        }
    }

    public void SendHeartbeats() => _peers.ForEach(static peer => peer.SendHeartbeat());

    /// <summary>Lets DotNext's round go on without the answers that it still waits for.</summary>
    public void ReleaseRound() => _peers.ForEach(static peer => peer.Release());

    public MonotonicTime ConfirmedAt() => OfMajority(_replica.Now, static peer => peer.HeardAt);

    public MonotonicTime PromisedUntil() =>
        OfMajority(_replica.Now + Counted(_replica.Options.ElectionTimeoutMin), static peer => peer.PromisedUntil);

    /// <summary>The same for the owner, which binds this node's own vote.</summary>
    public MonotonicTime Publish()
    {
        MonotonicTime until = PromisedUntil();
        Published = MonotonicTime.Max(Published, until);
        _replica.Elections.KeepQuiet(Published);
        return until;
    }

    /// <summary>How much of a voter's promise has surely not passed, by this node's clock.</summary>
    public TimeSpan Counted(TimeSpan promise) => TimeSpan.FromTicks((long)(promise.Ticks / _replica.Options.ClockRateBound));

    /// <summary>The entries after this one are still needed by a peer that answers.</summary>
    public LogIndex HeldByAllWhoAnswer() =>
        _peers.Where(static peer => peer.IsAnswering).Select(static peer => peer.GoesOnAfter).Append(Log.Commit).Min();

    private void ScheduleNotice() => NoticeAt = MonotonicTime.Min(NoticeAt, _replica.Now + _replica.Options.CommitNoticeDelay);

    private void AppendQueued()
    {
        Log.Append(CollectionsMarshal.AsSpan(_queued));
        _queued.Clear();
        _queuedBytes = 0;
        _replica.Gate.Ask(Errands.Round);
    }

    private void FollowConfiguration()
    {
        foreach (NodeId node in Log.Configuration.Members)
        {
            if (node != _replica.Self && Find(node) is null)
            {
                _peers.Add(new PeerFeed(_replica, this, node));
            }
        }
    }

    private MonotonicTime OfMajority(MonotonicTime own, Func<PeerFeed, MonotonicTime> valueOf)
    {
        ReadOnlySpan<NodeId> voters = Log.Configuration.Voters.AsSpan();
        Span<long> values = stackalloc long[voters.Length];
        for (int i = 0; i < voters.Length; i++)
        {
            values[i] = (voters[i] == _replica.Self ? own : valueOf(Find(voters[i])!)).Nanoseconds;
        }

        values.Sort();
        return new MonotonicTime(values[(voters.Length - 1) / 2]);
    }
}
