namespace Cluster.DotNext;

/// <summary>
/// Keeps a node with an empty log away from DotNext until it is known not to be a voter that lost its disk. The steps, the marks
/// on disk and the argument are those of RaftNode.Founding.cs: an initial member is ready once all others have reported that they
/// take no part yet, and begins once all are ready or one has begun. Every other node waits until a leader admits it without a
/// vote.
/// </summary>
internal sealed class Bootstrap
{
    private static readonly NodeId s_readyMark = new(uint.MaxValue - 1);

    private readonly Replica _replica;
    private readonly Dictionary<NodeId, (LogBeginning Beginning, MonotonicTime At)> _reported = [];
    private readonly MonotonicTime _listensUntil;
    private LogBeginning _beginning;
    private MonotonicTime _askAt = MonotonicTime.DistantPast;

    public Bootstrap(Replica replica, RecoveredLog recovered)
    {
        _replica = replica;
        bool isEmpty = recovered.HardState.Term == Term.Zero && recovered.Entries.Count == 0;
        _beginning = !isEmpty || !Options.AsksFounders ? LogBeginning.Begun
            : recovered.HardState.VotedFor == s_readyMark ? LogBeginning.Ready
            : LogBeginning.Empty;
        _listensUntil =
            replica.Now + (Awaited.Count() < 2 ? Options.NewcomerPatience + Options.ElectionTimeoutMax : TimeSpan.Zero);
        Question = new SplitMix64(Options.Seed + (ulong)replica.Now.Nanoseconds).Next() | 1;
    }

    public bool HasBegun => _beginning == LogBeginning.Begun;

    /// <summary>
    /// Drawn by this process. A leader returns it to admit the node, and the next one to end its time as a newcomer.
    /// </summary>
    public ulong Question { get; private set; }

    public FoundingWait? Wait => HasBegun ? null
        : !IsInitialMember || IsClusterThere ? new FoundingWait(IsClusterThere: true, [])
        : new FoundingWait(IsClusterThere: false, [.. Awaited.Where(IsSilent)]);

    private RaftOptions Options => _replica.Options;

    private bool IsClusterThere => _reported.Values.Any(report => report.Beginning == LogBeginning.Begun);

    private bool IsInitialMember => Options.Voters.Contains(Options.Self) && !Options.AbsentVoters.Contains(Options.Self);

    private IEnumerable<NodeId> Awaited =>
        Options.Voters.Where(node => node != Options.Self && !Options.AbsentVoters.Contains(node));

    public void Tick()
    {
        if (HasBegun || _replica.Now < _askAt)
        {
            return;
        }

        _askAt = _replica.Now + Options.HeartbeatInterval;
        foreach (NodeId node in Options.Voters.Where(node => node != Options.Self))
        {
            Ask(node);
        }

        Advance();
    }

    /// <summary>Sees every message first.</summary>
    /// <returns>True when the rest of the engine may see it too.</returns>
    public bool Admits(in RaftMessage message)
    {
        if (message.Kind == RaftMessageKind.FoundingRequest)
        {
            bool isReady = _beginning == LogBeginning.Ready;
            _replica.Log.Send(RaftMessage.FoundingResponse(Options.Self, message.From, message.Context, isReady, HasBegun));
        }
        else if (!HasBegun)
        {
            Hear(message);
        }

        return HasBegun;
    }

    private void Hear(in RaftMessage message)
    {
        bool isInitial = Options.Voters.Contains(message.From);
        switch (message.Kind)
        {
            case RaftMessageKind.FoundingResponse when message.Context != Question:
                break;
            case RaftMessageKind.FoundingResponse when message.Rejected && !isInitial:
                HearOfLaterMember(message.From);
                break;
            case RaftMessageKind.FoundingResponse:
                LogBeginning theirs = message.Rejected
                    ? LogBeginning.Begun
                    : message.Granted ? LogBeginning.Ready : LogBeginning.Empty;
                _reported[message.From] = (theirs, _replica.Now);
                Advance();
                break;
            case RaftMessageKind.Heartbeat when message.Context == Question:
                Begin(asNewcomer: true);
                break;
            case var _ when !isInitial:
                HearOfLaterMember(message.From);
                Ask(message.From);
                break;
        }
    }

    // A node that is no initial member takes part only in a cluster that has begun.
    private void HearOfLaterMember(NodeId node)
    {
        _reported[node] = (LogBeginning.Begun, _replica.Now);
        if (_beginning == LogBeginning.Ready)
        {
            _beginning = LogBeginning.Empty;
            _replica.Log.SaveHardState(Term.Zero, NodeId.None);
        }
    }

    private void Advance()
    {
        if (_replica.Now < _listensUntil)
        {
            return;
        }

        if (_beginning == LogBeginning.Empty && IsInitialMember && !IsClusterThere && AreAll(LogBeginning.Empty))
        {
            _beginning = LogBeginning.Ready;
            _replica.Log.SaveHardState(Term.Zero, s_readyMark);
        }

        if (_beginning == LogBeginning.Ready && (IsClusterThere || AreAll(LogBeginning.Ready)))
        {
            Begin(asNewcomer: false);
        }
    }

    private void Begin(bool asNewcomer)
    {
        _beginning = LogBeginning.Begun;
        _replica.Log.IsNewcomer = asNewcomer;
        Question = new SplitMix64(Question).Next() | 1;
        _replica.Gate.Ask(Errands.Drive);
    }

    private void Ask(NodeId node) =>
        _replica.Log.Send(RaftMessage.FoundingRequest(Options.Self, node, Question, isReady: _beginning == LogBeginning.Ready));

    private bool AreAll(LogBeginning atLeast) =>
        Awaited.All(node => _reported.TryGetValue(node, out var report) && report.Beginning >= atLeast);

    private bool IsSilent(NodeId node) =>
        !_reported.TryGetValue(node, out var report) || _replica.Now > report.At + (4 * Options.ElectionTimeoutMax);
}
