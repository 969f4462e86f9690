namespace Cluster.Consensus;

/*
A disk that was restored from an old copy lacks entries that a majority was counted on. Its node could help to elect a leader
without them.

1. The leader writes a receipt for each voter and sends all of them to all voters. They also travel with each request for a vote
   and each answer, and are read first. So no vote passes between the node and a peer that remembers, in either direction.
2. Only the node itself compares its receipt with its log, as that is now. A committed entry is never truncated, so no delay of a
   message causes a false alarm. Nor does an emptied disk: its node is a newcomer until it holds the entry that took its vote, and
   that entry follows its last receipt.
3. A leader of any release also names in its heartbeats what the node acknowledged in this term. It would never send that again,
   so the node has it start over with the request of an empty log (RaftNode.Founding.cs).
4. The node then neither votes nor stands, also after a restart, until its disk holds its receipt, an entry that the present
   leader committed in its term, and all that this leader had committed or counted on when they met. It keeps its place in the
   configuration, and its new acknowledgements count.
5. If the intact voters are no majority, as with two nodes, no leader could ever come to repair it. It then votes for a candidate
   that holds its receipt and has heard from every voter that none has a newer log. Waiting could bring back no entry.
*/

/// <summary>Recognises that this node's disk was rolled back, and withholds its vote. Both engines use it.</summary>
internal sealed class RollbackGuard
{
    /// <summary>Stands in the place of the vote. To an older release it is a vote for a node that never asks.</summary>
    public static readonly NodeId Mark = new(uint.MaxValue - 2);

    private readonly IGuardedReplica _replica;
    private readonly ReceiptBook _receipts;
    private readonly PeerLogs _peers;
    private readonly Term _termAtStart;
    private (Term Term, LogIndex Index) _goal;
    private MonotonicTime _remindAt = MonotonicTime.DistantPast;
    private MonotonicTime _askAgainAt = MonotonicTime.DistantPast;

    public RollbackGuard(IGuardedReplica replica, HardState recovered)
    {
        _replica = replica;
        _receipts = new ReceiptBook(replica);
        _peers = new PeerLogs(replica);
        _termAtStart = recovered.Term;
        IsRolledBack = IsOn && recovered.VotedFor == Mark;
        RolledBack = IsRolledBack ? [Self] : [];
    }

    public bool IsRolledBack { get; private set; }

    /// <inheritdoc cref="IReplicatedLog.RolledBack"/>
    public IReadOnlyList<NodeId> RolledBack { get; private set; }

    public bool MayStand => !IsRolledBack || IsLastResort;

    private bool IsOn => _replica.Options.RecognisesRollbacks;

    private NodeId Self => _replica.Options.Self;

    private RaftLog Log => _replica.Entries;

    private bool LacksReceipt => _receipts.Of(Self).IsBeyond(Log.LastIndex, Log.LastTerm);

    private bool IsLastResort => RolledBack.Count > 0 && !LacksReceipt && _peers.IsLastResort(IsRolledBack);

    public bool MayVoteFor(in RaftMessage request)
    {
        if (Mutants.IsOn(_replica.Options.Mutations, RaftMutations.VotesWhileRolledBack))
        {
            return true;
        }

        // The candidate judges, because this node's configuration may be outdated too. One of an older release can't.
        return !IsRolledBack
            || ((request.Recollection?.IsLastResort ?? IsOnlyOtherVoter(request.From))
                && !_receipts.Of(Self).IsBeyond(request.Index, request.LogTerm));
    }

    /// <summary>What is written to disk for a vote.</summary>
    public NodeId Stored(NodeId votedFor) => IsRolledBack && votedFor.IsNone ? Mark : votedFor;

    /// <summary>What a message of this kind carries.</summary>
    public Recollection? RecollectionFor(RaftMessageKind kind) =>
        IsOn && kind is RaftMessageKind.Reminder or RaftMessageKind.PreVoteRequest or RaftMessageKind.PreVoteResponse
            or RaftMessageKind.VoteRequest or RaftMessageKind.VoteResponse
            ? new Recollection(_receipts.ToArray(), IsRolledBack, IsLastResort)
            : null;

    /// <summary>Sees every message before the engine acts on it.</summary>
    public void Hear(in RaftMessage message)
    {
        if (!IsOn)
        {
            return;
        }

        if (message.Recollection is { } recollection)
        {
            Learn(recollection);
        }

        bool answers = false;
        switch (message.Kind)
        {
            case RaftMessageKind.Reminder when message.Recollection is { } sender:
                _peers.Take(message, sender.IsRolledBack);
                Publish();
                answers = !sender.IsRolledBack && _receipts.Of(message.From).IsBeyond(message.Index, message.LogTerm);
                break;
            case RaftMessageKind.PreVoteRequest:
                answers = IsRolledBack;
                break;
            case RaftMessageKind.AppendResponse when message.Rejected:
                answers = _receipts.Of(message.From).Index > message.HintIndex;
                break;
        }

        if (answers)
        {
            Remind(message.From);
        }
    }

    /// <summary>Sees each heartbeat of the present leader.</summary>
    /// <param name="heartbeat">The heartbeat.</param>
    /// <param name="received">This process knows that its log equals the leader's up to here.</param>
    public void Follow(in RaftMessage heartbeat, LogIndex received)
    {
        if (!IsOn || _replica.IsNewcomer)
        {
            return;
        }

        // A mere restart also forgets what was received, but it keeps the entries and the term.
        bool hasForgotten = heartbeat.Match > received && heartbeat.Match > _replica.Commit
            && (IsRolledBack || heartbeat.Match > Log.LastIndex || heartbeat.Term > _termAtStart);
        if (hasForgotten)
        {
            Recognise();
            AskToStartOver(heartbeat);
        }

        if (IsRolledBack && (hasForgotten || _goal.Term != heartbeat.Term))
        {
            LogIndex index = heartbeat.Commit > heartbeat.Match ? heartbeat.Commit : heartbeat.Match;
            _goal = _goal.Term == heartbeat.Term && _goal.Index > index ? _goal : (heartbeat.Term, index);
        }
    }

    /// <summary>On the leader: writes the receipts. Also called before it steps down.</summary>
    public void Collect()
    {
        if (IsOn && _replica.Leader == Self)
        {
            _receipts.Collect();
        }
    }

    public void Tick()
    {
        if (!IsOn)
        {
            return;
        }

        Collect();
        if (IsRolledBack && HasCaughtUp())
        {
            // It may have voted in this term before; now it has, for the leader.
            IsRolledBack = false;
            _replica.SaveVote(_replica.Leader);
            RemindVoters();
        }

        bool isWanted = IsRolledBack
            || (_replica.Leader == Self && _receipts.HasNews)
            || (_replica.Leader.IsNone && Log.LastTerm > Term.Zero && _replica.Configuration.IsVoter(Self));
        if (isWanted && _replica.Now >= _remindAt)
        {
            RemindVoters();
        }

        if (RolledBack.Count > 0)
        {
            Publish();
        }
    }

    private bool IsOnlyOtherVoter(NodeId node) =>
        _replica.Configuration.Voters.Concat(_replica.Configuration.OutgoingVoters).All(voter => voter == node || voter == Self);

    private bool HasCaughtUp()
    {
        LogIndex held = _replica.Commit < Log.DurableIndex ? _replica.Commit : Log.DurableIndex;
        return !_replica.Leader.IsNone
            && Log.Matches(held, _replica.Term)
            && !_receipts.Of(Self).IsBeyond(held, _replica.Term)
            && (_replica.Leader == Self || (_goal.Term == _replica.Term && held >= _goal.Index));
    }

    private void Learn(Recollection recollection)
    {
        if (Mutants.IsOn(_replica.Options.Mutations, RaftMutations.IgnoresReceipts))
        {
            return;
        }

        foreach (Receipt receipt in recollection.Receipts)
        {
            _receipts.Add(receipt);
        }

        if (LacksReceipt && !_replica.IsNewcomer)
        {
            Recognise();
        }
    }

    private void Recognise()
    {
        if (!IsRolledBack)
        {
            (IsRolledBack, _goal) = (true, default);
            _replica.Withdraw();
            _replica.SaveVote(Mark);
            Publish();
            RemindVoters();
        }
    }

    // Each request has another number, because a leader takes the vote of a node that keeps asking with one.
    private void AskToStartOver(in RaftMessage heartbeat)
    {
        if (_replica.Now >= _askAgainAt)
        {
            _askAgainAt = _replica.Now + _replica.Options.ElectionTimeoutMin;
            ulong number = unchecked((ulong)heartbeat.SentAt.Nanoseconds) | 1;
            _replica.Send(RaftMessage.FoundingRequest(Self, heartbeat.From, number, isReady: false));
        }
    }

    private void RemindVoters()
    {
        _receipts.HasNews = false;
        _remindAt = _replica.Now + (_replica.Options.ElectionTimeoutMin / 2);
        foreach (NodeId voter in _replica.Configuration.Voters.Union(_replica.Configuration.OutgoingVoters))
        {
            Remind(voter);
        }
    }

    private void Remind(NodeId node)
    {
        if (node != Self && !_replica.IsNewcomer)
        {
            _replica.Send(RaftMessage.Reminder(Self, node, Log.LastIndex, Log.LastTerm));
        }
    }

    private void Publish()
    {
        IEnumerable<NodeId> nodes = IsRolledBack ? _peers.RolledBack.Append(Self) : _peers.RolledBack;
        if (!nodes.SequenceEqual(RolledBack))
        {
            RolledBack = [.. nodes];
        }
    }
}
