namespace Cluster.DotNext;

/// <summary>
/// The leader's transport to one peer, over links that may lose messages. A voter is sent what DotNext's rounds offer. DotNext
/// has no members without a vote, so a node that is catching up, or has just lost its vote, is sent committed entries from here.
/// </summary>
internal sealed class PeerFeed
{
    // For so many election timeouts a removed node is still served, so that it learns of its removal.
    private const int TimeoutsAfterRemoval = 10;

    private static readonly Task<RoundAnswer>[] s_answers = [.. Enum.GetValues<RoundAnswer>().Select(Task.FromResult)];

    private readonly Replica _replica;
    private readonly Tenure _tenure;
    private readonly Queue<LogIndex> _inflight = new();
    private SnapshotSender? _transfer;

    // Answers to what was sent before this may be of a disk that is lost.
    private MonotonicTime _since;

    // Renewed at each step back, so that the rejections of everything that was under way count once.
    private ulong _session;
    private MonotonicTime _heartbeatAt = MonotonicTime.DistantPast;
    private MonotonicTime _memberAt;
    private LogIndex _notified;
    private (TaskCompletionSource<RoundAnswer> Answer, LogIndex Checkpoint, MonotonicTime Deadline)? _round;

    public PeerFeed(Replica replica, Tenure tenure, NodeId id)
    {
        (_replica, _tenure, Id) = (replica, tenure, id);
        (_memberAt, AnsweredAt) = (replica.Now, tenure.FirstAnswersAt);
        Disk = new PeerDisk(replica, tenure, this);
        Restart();
    }

    public NodeId Id { get; }

    public PeerDisk Disk { get; }

    /// <summary>The last entry that was sent, or is taken to be there.</summary>
    public LogIndex Sent { get; private set; }

    /// <summary>The peer's disk equals this log up to here.</summary>
    public LogIndex Match { get; private set; }

    /// <summary>When the newest heartbeat that it answered was sent.</summary>
    public MonotonicTime HeardAt { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>When that answer arrived, or the first is expected. No promise rests on it.</summary>
    public MonotonicTime AnsweredAt { get; private set; }

    public MonotonicTime PromisedUntil { get; private set; } = MonotonicTime.DistantPast;

    public bool IsVoter => Log.Configuration.IsVoter(Id);

    public bool IsAnswering => Now < MonotonicTime.Max(AnsweredAt, _since) + Options.ElectionTimeoutMax;

    public bool IsOver =>
        !Log.Configuration.IsMember(Id) && Now > _memberAt + (TimeoutsAfterRemoval * Options.ElectionTimeoutMax);

    public bool NeedsNotice => _notified < Log.Commit && _notified < Match;

    /// <summary>It will need the entries after this one.</summary>
    public LogIndex GoesOnAfter => _transfer?.Index ?? (Match > LogIndex.Zero ? Match : Sent);

    private LocalLog Log => _replica.Log;

    private RaftOptions Options => _replica.Options;

    private MonotonicTime Now => _replica.Now;

    private bool HasRoom => _transfer is null && !Disk.IsEmpty && _inflight.Count < Options.MaxInflightAppends;

    /// <summary>Forgets what the peer was known to hold.</summary>
    public void Restart()
    {
        _since = Now;
        Match = LogIndex.Zero;
        _notified = LogIndex.Zero;
        StepBack(Log.Entries.LastIndex - 1);
    }

    /// <summary>A round of DotNext offers the entries after <paramref name="previous"/>.</summary>
    /// <param name="previous">The entry before them.</param>
    /// <param name="entries">The entries; none in a heartbeat.</param>
    /// <param name="reachesCheckpoint">They end with the round's checkpoint.</param>
    public Task<RoundAnswer> Offer(LogIndex previous, EntryRange entries, bool reachesCheckpoint)
    {
        SendHeartbeatIfDue();
        if (!IsAnswering)
        {
            return s_answers[(int)RoundAnswer.Silent];
        }

        if (!IsVoter)
        {
            // The round began with the former voters. A node that learnt of its removal early would neither vote nor stand.
            return s_answers[(int)RoundAnswer.Alive];
        }

        if (previous > Sent)
        {
            _replica.Gate.Ask(HasRoom ? Errands.Round : Errands.None);
            return s_answers[(int)RoundAnswer.Behind];
        }

        LogIndex last = previous + (ulong)entries.Count;
        if (last > Sent && HasRoom && Sent >= Log.Entries.Before)
        {
            int known = (int)(Sent.Value - previous.Value);
            Send(entries.Slice(known, entries.Count - known));
            _replica.Gate.Ask(reachesCheckpoint ? Errands.None : Errands.Round);
        }

        if (reachesCheckpoint && Match >= last)
        {
            return s_answers[(int)RoundAnswer.Durable];
        }

        if (!reachesCheckpoint || Sent < last || last <= _tenure.Decided)
        {
            return s_answers[(int)RoundAnswer.Alive];
        }

        // The next heartbeats go out with the next round, so this one waits for a disk only briefly.
        Release();
        _round = (new(TaskCreationOptions.RunContinuationsAsynchronously), last, Now + (Options.HeartbeatInterval / 2));
        return _round.Value.Answer.Task;
    }

    /// <summary>A round of DotNext offers the snapshot. The transfer outlasts the round, and never counts in it.</summary>
    public RoundAnswer OfferSnapshot()
    {
        SendHeartbeatIfDue();
        BeginTransferIfNeeded();
        RoundAnswer answer = IsAnswering ? RoundAnswer.Alive : RoundAnswer.Silent;
        if (Mutants.IsOn(_replica.Mutations, DotNextMutations.CountsSnapshots) && IsAnswering)
        {
            answer = RoundAnswer.Durable;
        }

        return answer;
    }

    public void Release()
    {
        _round?.Answer.SetResult(Match >= _round.Value.Checkpoint ? RoundAnswer.Durable : RoundAnswer.Alive);
        _round = null;
    }

    public void Receive(in RaftMessage answer)
    {
        switch (answer.Kind)
        {
            case RaftMessageKind.HeartbeatResponse when answer.SentAt >= _since && answer.SentAt <= Now:
                AnsweredAt = answer.SentAt > HeardAt ? Now : AnsweredAt;
                HeardAt = MonotonicTime.Max(HeardAt, answer.SentAt);
                PromisedUntil = MonotonicTime.Max(PromisedUntil, answer.SentAt + _tenure.Counted(answer.Patience));
                Disk.Answered(answer.Context);
                Acknowledged(answer.Match);
                break;
            case RaftMessageKind.AppendResponse when !answer.Rejected && answer.Session >= (ulong)_since.Nanoseconds:
                Acknowledged(answer.Index);
                break;
            case RaftMessageKind.AppendResponse when answer.Rejected && answer.Session == _session:
                LogIndex agreed = Log.Entries.LastNotAbove(answer.HintIndex < Sent ? answer.HintIndex : Sent, answer.HintTerm);
                StepBack(agreed > Match ? agreed : Match);
                _replica.Gate.Ask(Errands.Round);
                break;
            case RaftMessageKind.SnapshotResponse when answer.Session == _session:
                _transfer?.Arrived(answer.Offset);
                break;
        }

        CatchUp();
    }

    public void Tick(bool notifies)
    {
        _memberAt = Log.Configuration.IsMember(Id) ? Now : _memberAt;
        if (Now >= _round?.Deadline)
        {
            Release();
        }

        if (_transfer is not null && !IsAnswering)
        {
            // When it is back there may be a newer snapshot.
            StepBack(Sent);
        }

        _transfer?.Tick();
        CatchUp();
        if (notifies && NeedsNotice)
        {
            SendHeartbeat();
        }
        else if (!IsVoter)
        {
            SendHeartbeatIfDue();
        }
    }

    /// <summary>Heartbeats may overtake entries, so they refer to what is acknowledged, and are never rejected.</summary>
    public void SendHeartbeat()
    {
        (LogIndex at, Term term) = Match >= Log.Entries.Before ? (Match, Log.Entries.TermAt(Match)) : default;
        Log.Send(RaftMessage.Heartbeat(_replica.Self, Id, _tenure.Term, Now, Log.Commit, at) with
        {
            Session = term.Value,
            Context = Disk.Reply,
        });
        Notified(Match);
    }

    private void SendHeartbeatIfDue()
    {
        if (Now < _heartbeatAt + (Options.HeartbeatInterval * 0.75))
        {
            return;
        }

        _heartbeatAt = Now;
        SendHeartbeat();
        if (Match < Sent && Sent >= Log.Entries.Before && _transfer is null && !Disk.IsEmpty && IsAnswering)
        {
            // Follows the entries on their link, and is rejected if any were lost.
            Send(EntryRange.Empty);
        }
    }

    private void Send(EntryRange entries)
    {
        RaftMessage message =
            RaftMessage.AppendRequest(_replica.Self, Id, _tenure.Term, Sent, Log.Entries.TermAt(Sent), Log.Commit, entries);
        Log.Send(message with { Session = _session });
        if (!entries.IsEmpty)
        {
            Sent += (ulong)entries.Count;
            _inflight.Enqueue(Sent);
            Notified(Sent);
        }
    }

    private void Notified(LogIndex through) => _notified = through < Log.Commit ? through : Log.Commit;

    private void Acknowledged(LogIndex match)
    {
        if (match <= Match || match > Log.Entries.LastIndex)
        {
            return;
        }

        Match = match;
        Sent = match > Sent ? match : Sent;
        _transfer = match >= _transfer?.Index ? null : _transfer;
        while (_inflight.TryPeek(out LogIndex sent) && sent <= match)
        {
            _inflight.Dequeue();
        }

        if (match >= _round?.Checkpoint)
        {
            Release();
        }
        else if (_round is null && IsVoter && (match > _tenure.Decided || Sent < Log.Entries.LastIndex))
        {
            _replica.Gate.Ask(Errands.Round);
        }
    }

    private void StepBack(LogIndex sent)
    {
        Sent = sent;
        _session = (ulong)Now.Nanoseconds;
        _transfer = null;
        _inflight.Clear();
        Release();
    }

    private void BeginTransferIfNeeded()
    {
        if (Sent < Log.Entries.Before && _transfer is null && !Disk.IsEmpty && HeardAt >= _since && IsAnswering)
        {
            _transfer = new SnapshotSender(_replica, Id, _session, _replica.Snapshots.Current!);
        }
    }

    private void CatchUp()
    {
        if (IsVoter || !IsAnswering)
        {
            return;
        }

        BeginTransferIfNeeded();
        while (HasRoom && Sent >= Log.Entries.Before && Sent < Log.Commit)
        {
            EntryRange entries = Log.Entries.Slice(Sent.Next, Options.MaxBytesPerAppend, out _);
            Send(entries.Slice(0, (int)Math.Min((ulong)entries.Count, Log.Commit.Value - Sent.Value)));
        }
    }
}
