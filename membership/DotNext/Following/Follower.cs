namespace Cluster.DotNext;

/// <summary>
/// Turns DotNext's verdict on a leader's request into answers. DotNext acknowledges before anything is synced; here a heartbeat
/// is answered at once, so that a slow disk deposes no leader (L3), and entries are acknowledged when they are on disk (S7).
/// </summary>
internal sealed class Follower(Replica replica)
{
    private Term _term;
    private NodeId _leader;
    private MonotonicTime _heardAt = MonotonicTime.DistantPast;
    private ulong _session;

    // This log equals the leader's up to here, in memory at least.
    private LogIndex _received;
    private LogIndex _acknowledged;

    public SnapshotReceiver Snapshots { get; } = new(replica);

    /// <summary>The leader of the present term, unless it has fallen silent.</summary>
    public NodeId Leader =>
        _term == Log.Term && replica.Now < _heardAt + replica.Options.ElectionTimeoutMax ? _leader : NodeId.None;

    private LocalLog Log => replica.Log;

    private LogIndex Match
    {
        get
        {
            LogIndex match = _received < Log.Entries.DurableIndex ? _received : Log.Entries.DurableIndex;
            if (Mutants.IsOn(replica.Mutations, DotNextMutations.AcknowledgesBeforeSync))
            {
                match = _received;
            }

            return match;
        }
    }

    /// <summary>Whether the entries of a request can stand in a log. Others are dropped.</summary>
    public static bool IsWellFormed(in RaftMessage request)
    {
        (LogIndex index, Term term) = (request.Index, request.LogTerm);
        foreach (ref readonly LogEntry entry in request.Entries.Span)
        {
            if (entry.Index != index.Next
                || entry.Term < term
                || (entry.Kind == EntryKind.Configuration && !ConfigurationCodec.TryDecode(entry.Payload.Span, out _)))
            {
                return false;
            }

            (index, term) = (entry.Index, entry.Term);
        }

        return term <= request.Term;
    }

    /// <summary>
    /// A heartbeat or append as DotNext is to see it. A heartbeat is an append without entries, after the entry at
    /// <see cref="RaftMessage.Match"/>, whose term is in <see cref="RaftMessage.Session"/>. What lies before this log's first
    /// entry is committed, so it agrees with every leader's log and is skipped.
    /// </summary>
    public RaftMessage AsAppend(in RaftMessage request)
    {
        RaftMessage append = request.Kind == RaftMessageKind.Heartbeat
            ? request with { Index = request.Match, LogTerm = new Term(request.Session) }
            : request;
        LogIndex before = Log.Entries.Before;
        if (append.Index >= before)
        {
            return append;
        }

        int skipped = (int)Math.Min(before.Value - append.Index.Value, (ulong)append.Entries.Count);
        EntryRange rest = append.Entries.Slice(skipped, append.Entries.Count - skipped);
        return append with { Index = before, LogTerm = Log.Entries.TermAt(before), Entries = rest };
    }

    /// <summary>Answers a heartbeat, an append or a snapshot.</summary>
    /// <param name="request">The request; its index and entries say how far the logs agree if it was accepted.</param>
    /// <param name="isAccepted">What DotNext decided.</param>
    public void Answer(in RaftMessage request, bool isAccepted)
    {
        if (request.Term != Log.Term)
        {
            Log.Send(RaftMessage.AppendRejection(replica.Self, request.From, Log.Term, request.Index, LogIndex.Zero, Term.Zero));
            return;
        }

        Follow(request.From);
        LogIndex through = request.Index + (ulong)request.Entries.Count;
        _received = isAccepted && through > _received ? through : _received;
        if (request.Kind == RaftMessageKind.Heartbeat)
        {
            AnswerHeartbeat(request);
            return;
        }

        _session = request.Session;
        if (!isAccepted)
        {
            Reject(request);
        }
        else if (Match >= through)
        {
            Acknowledge();
        }
    }

    public void Persisted()
    {
        if (_term == Log.Term && _session != 0 && Match > _acknowledged)
        {
            Acknowledge();
        }
    }

    private void Follow(NodeId leader)
    {
        if (_term != Log.Term)
        {
            (_term, _session, _received, _acknowledged) = (Log.Term, 0, Log.Commit, LogIndex.Zero);
            replica.Gate.Ask(Errands.News);
        }

        (_leader, _heardAt) = (leader, replica.Now);
    }

    private void AnswerHeartbeat(in RaftMessage heartbeat)
    {
        if (Log.IsNewcomer && heartbeat.Context == replica.Bootstrap.Question)
        {
            // An earlier incarnation may have voted in this term; now this one has, for the leader.
            Log.IsNewcomer = false;
            Log.SaveHardState(Log.Term, heartbeat.From);
            replica.Gate.Ask(Errands.Drive);
        }

        replica.Rollback.Follow(heartbeat, _received);
        Log.Send(RaftMessage.HeartbeatResponse(replica.Self, _leader, _term, heartbeat.SentAt, _received, Match) with
        {
            Patience = replica.Elections.Promise(),
            Context = Log.IsNewcomer ? replica.Bootstrap.Question : 0,
        });
    }

    private void Acknowledge()
    {
        _acknowledged = Match;
        Log.Send(RaftMessage.AppendResponse(replica.Self, _leader, _term, _acknowledged) with { Session = _session });
    }

    // DotNext goes back one entry a round; the hint skips whole terms.
    private void Reject(in RaftMessage request)
    {
        LogIndex hint = request.Index > Log.Commit ? Log.Entries.LastNotAbove(request.Index - 1, request.LogTerm) : Log.Commit;
        hint = hint > Log.Commit ? hint : Log.Commit;
        Log.Send(RaftMessage.AppendRejection(replica.Self, _leader, _term, request.Index, hint, Log.Entries.TermAt(hint)) with
        {
            Session = _session,
        });
    }
}
