namespace Cluster.Consensus;

/*
An empty log is that of a founder of a cluster that has yet to begin, or of a voter that lost its disk, and with it its votes, its promises and its copies. The
log does not tell which, so the node asks (RaftOptions.AsksFounders). Until it knows, it neither votes nor stands nor acknowledges: for the others, of
whatever build, it is a voter that is down, and one that stays down breaks no promise.

Founding takes two steps:
1. A founder is ready once every other one has told this life that it does not take part yet. It has that on disk before it says so.
2. A ready founder takes part once every other one is ready, or one takes part.

Why no voter that lost its disk gets through: let B count on a vote, a copy or a promise of V, which V has forgotten. B took part when it asked V for it, before V's new life began. So
whatever B tells that life is that it takes part, and V is never ready. If B has lost its disk as well, it counts on nothing; whoever holds what B decided by V's word
takes part too, and says so. And no founder is left behind by those that take part: it was ready before they were, and that stands on its disk.

Where one founder, or two, may all have lost their disks while the cluster lives on with those that joined later, the answers of founders are not enough. So they listen first, for longer than
a leader takes to reach a node that is back, and whatever a node says that is no founder and takes part shows that the cluster is there. One that took itself to be ready by then takes that back:
it is let in as one that has lost its log, which is safe whether it has or not. This rests on time and on links, and is no proof: a founder that is cut off from the others may still begin by itself.

A log may also begin with a snapshot that no voter made: a cluster that was lost as a whole is founded anew from a copy of its state, which each founder is given, as of the same index and of term 0. It
says no more about whether its node has lost anything since than an empty one does, so the same questions are asked. Founders with other copies do not hear each other; that is their owner's care.

How it is brought in: the leader tells its owner (HasLostLog), who takes its vote away. Once a committed configuration has no vote for it in either half, the leader returns the number of
its life, and it is a newcomer from then on (RaftNode.Newcomer.cs). A leader that was deposed may know an old configuration in which it had no vote yet; so the leader must have
been confirmed by a majority since it was asked.
*/
public sealed partial class RaftNode
{
    // In the place of a vote, before the first term. No node has this number (RaftOptions.Validate).
    private static readonly NodeId ReadyMark = new(uint.MaxValue - 1);

    // A founder that has answered, and did not say that the cluster is there, is asked again only after so many heartbeats' time: it says by itself when it becomes ready.
    // If each went on asking everybody, the questions of a hundred founders would keep them from starting.
    private const int HeartbeatsBetweenQuestions = 30;

    // The last question of each founder that asked, for the answer to be repeated when it changes.
    private readonly SortedDictionary<NodeId, ulong> _askedBy = [];
    private MonotonicTime _askAllFoundersAt = MonotonicTime.DistantPast;

    // What others have told this life, and when they last did.
    private readonly SortedDictionary<NodeId, (LogBeginning Beginning, MonotonicTime At)> _told = [];
    private readonly MonotonicTime _listensUntil;
    private LogBeginning _beginning;
    private MonotonicTime _askFoundersAt = MonotonicTime.DistantPast;

    /// <inheritdoc/>
    public FoundingWait? FoundingWait => _beginning == LogBeginning.Begun ? null
        : !IsFounder || IsClusterThere ? new FoundingWait(IsClusterThere: true, [])
        : new FoundingWait(IsClusterThere: false, [.. AwaitedFounders.Where(IsSilent)]);

    private TimeSpan QuestionPause => _options.HeartbeatInterval * HeartbeatsBetweenQuestions;

    private bool IsClusterThere => _told.Values.Any(told => told.Beginning == LogBeginning.Begun);

    // One that is marked as absent waits to be brought in, as whoever comes when the cluster is there.
    private bool IsFounder => _options.Voters.Contains(_self) && !_options.AbsentVoters.Contains(_self);

    private IEnumerable<NodeId> AwaitedFounders => _options.Voters.Where(founder => founder != _self && !_options.AbsentVoters.Contains(founder));

    private bool IsSilent(NodeId founder) =>
        !_told.TryGetValue(founder, out (LogBeginning Beginning, MonotonicTime At) told)
        || _now - told.At > QuestionPause + _options.ElectionTimeoutMax;

    /// <inheritdoc/>
    /// <remarks>One that has lost its log asks again and again; a single question may be a late one, of the time before the cluster began.</remarks>
    public bool HasLostLog(NodeId node) =>
        _role == LogRole.Leader && _peers.Find(node) is { HasLostLog: true } peer && peer.EmptyHeard - peer.EmptySince >= _options.ElectionTimeoutMin;

    private static LogBeginning BeginningOf(RaftOptions options, RecoveredLog recovered)
    {
        // A snapshot without a term is no voter's work: it was put there for a cluster that is to be founded anew from it.
        bool isEmpty = recovered.HardState.Term == Term.Zero && recovered.Entries.Count == 0;
        if (Mutants.IsOn(options.Mutations, RaftMutations.CountsLostLogs))
        {
            isEmpty = false;
        }

        return !isEmpty || !options.AsksFounders ? LogBeginning.Begun
            : recovered.HardState.VotedFor == ReadyMark ? LogBeginning.Ready
            : LogBeginning.Empty;
    }

    private void TickFounding()
    {
        if (_now < _askFoundersAt)
        {
            return;
        }

        _askFoundersAt = _now + _options.HeartbeatInterval;
        bool asksAll = _now >= _askAllFoundersAt;
        if (asksAll)
        {
            _askAllFoundersAt = _now + QuestionPause;
        }

        foreach (NodeId founder in _options.Voters)
        {
            if (founder != _self && (asksAll || !_told.TryGetValue(founder, out (LogBeginning Beginning, MonotonicTime) told) || told.Beginning == LogBeginning.Begun))
            {
                AskToBegin(founder);
            }
        }

        Found();
    }

    private void AskToBegin(NodeId node) =>
        Send(RaftMessage.FoundingRequest(_self, node, _newcomersNumber, isReady: _beginning == LogBeginning.Ready));

    // All that a node hears that does not take part yet; for everything else it is not there.
    private void DispatchBeforeBeginning(in RaftMessage message)
    {
        switch (message.Kind)
        {
            case RaftMessageKind.FoundingRequest:
                OnFoundingRequest(message);
                break;
            case RaftMessageKind.FoundingResponse when message.Context == _newcomersNumber:
                OnFoundingResponse(message);
                break;
            case RaftMessageKind.Heartbeat when message.Context == _newcomersNumber:
                Begin(asNewcomer: true);
                OnHeartbeat(message);
                break;
            case not RaftMessageKind.FoundingResponse when !_options.Voters.Contains(message.From):
                // Only who takes part says anything else. Whoever leads need not be a founder; those are asked anyway.
                HearOfClusterFrom(message.From);
                AskToBegin(message.From);
                break;
        }
    }

    // Who is no founder takes part only in a cluster that has begun.
    private void HearOfClusterFrom(NodeId laterMember)
    {
        _told[laterMember] = (LogBeginning.Begun, _now);
        if (_beginning == LogBeginning.Ready)
        {
            _beginning = LogBeginning.Empty;
            _votedFor = NodeId.None;
            WriteHardState();
            AnswerFoundersAgain();
        }
    }

    private void AnswerFounder(NodeId founder, ulong question) =>
        Send(RaftMessage.FoundingResponse(_self, founder, question, isReady: _beginning == LogBeginning.Ready, hasBegun: _beginning == LogBeginning.Begun));

    private void AnswerFoundersAgain()
    {
        foreach ((NodeId founder, ulong question) in _askedBy)
        {
            AnswerFounder(founder, question);
        }
    }

    private void OnFoundingRequest(in RaftMessage request)
    {
        AnswerFounder(request.From, request.Context);
        if (_beginning != LogBeginning.Begun)
        {
            _askedBy[request.From] = request.Context;
        }

        if (_role != LogRole.Leader || request.Granted || _peers.Find(request.From) is not { RemovedBy: null } peer)
        {
            return;
        }

        if (peer.EmptyLife != request.Context)
        {
            // What it said in its former life is of a session that is over.
            KeepPromise();
            peer.HasLostLog = true;
            peer.EmptyLife = request.Context;
            peer.EmptySince = _now;
            peer.IsSettled = false;
            peer.Session = ++_lastSession;
            peer.Progress.Reset(_log.LastIndex.Next);
        }

        peer.EmptyHeard = _now;
    }

    private void OnFoundingResponse(in RaftMessage response)
    {
        if (response.Rejected && !_options.Voters.Contains(response.From))
        {
            HearOfClusterFrom(response.From);
            return;
        }

        _told[response.From] = (response.Rejected ? LogBeginning.Begun : response.Granted ? LogBeginning.Ready : LogBeginning.Empty, _now);
        Found();
    }

    // The two steps of founding, each as soon as it is due.
    private void Found()
    {
        if (_now < _listensUntil)
        {
            return;
        }

        if (_beginning == LogBeginning.Empty && IsFounder && !IsClusterThere && AreAll(LogBeginning.Empty))
        {
            _beginning = LogBeginning.Ready;
            _votedFor = ReadyMark;
            WriteHardState();
            AnswerFoundersAgain();
        }

        if (_beginning == LogBeginning.Ready && (IsClusterThere || AreAll(LogBeginning.Ready)))
        {
            Begin(asNewcomer: false);
        }
    }

    private bool AreAll(LogBeginning atLeast) =>
        AwaitedFounders.All(founder => _told.TryGetValue(founder, out (LogBeginning Beginning, MonotonicTime At) told) && told.Beginning >= atLeast);

    private void Begin(bool asNewcomer)
    {
        _beginning = LogBeginning.Begun;
        _isNewcomer = asNewcomer;
        _askedBy.Clear();

        // What was asked with the old number is answered.
        _newcomersNumber = new SplitMix64(_newcomersNumber).Next() | 1;
        ResetElectionTimer();
    }

    // On a leader: whether no configuration that may be in force has a vote for a node with an empty log.
    private bool MayComeIn(Peer peer) =>
        peer.RemovedBy is null && ConfigurationIndex <= _commit && !Configuration.IsVoter(peer.Id) && ConfirmedAt() > peer.EmptySince;
}
