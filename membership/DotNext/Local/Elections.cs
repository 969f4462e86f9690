namespace Cluster.DotNext;

/*
DotNext decides when to stand, whom to vote for, and who has won. This class only withholds votes, for the lease (S2).

DotNext's own lease is a timer that reads valid after a pause, and its voters vote at once after a restart, so it is never asked.
Instead, with P a voter's minimum election timeout and r the clock-rate bound:

1. A heartbeat carries the leader's boot-time clock s. A voter that answers it in its present term withholds every vote, its own
   included, for P from then on (Promise), and says P in the answer. So it helps nobody else before s + P / r by the leader's
   clock.
2. The answer and the check of a vote are both made inside the gate, and the vote is checked after DotNext has raised the term. So
   either the promise came first and the vote is withheld, or the term came first and the heartbeat is refused.
3. ConfirmedUntil is what a majority has promised. The leader counts itself, and is bound by whatever it has published
   (KeepQuiet).
4. A voter that restarts has forgotten its promises, and withholds votes for the longest that it may have made.
5. Changes of voters: see VoterChange.
*/

/// <summary>Carries DotNext's votes and pre-votes, and withholds those that would break a promise.</summary>
internal sealed class Elections
{
    private readonly Replica _replica;
    private MonotonicTime _quietUntil;
    private MonotonicTime _standsFrom = MonotonicTime.DistantPast;
    private MonotonicTime _backsOffUntil = MonotonicTime.DistantPast;
    private MonotonicTime _askedAt = MonotonicTime.DistantFuture;
    private TimeSpan _preVoteExtra;
    private Term _highestHeard;
    private Ballot? _preVote;
    private Ballot? _vote;

    public Elections(Replica replica)
    {
        _replica = replica;
        _quietUntil = replica.Now + replica.Options.NewcomerPatience;
        if (Mutants.IsOn(replica.Mutations, DotNextMutations.VotesAtStart))
        {
            _quietUntil = replica.Now;
        }
    }

    /// <summary>Whose request for a vote DotNext is deciding.</summary>
    public NodeId Candidate { get; set; }

    public bool MayVote => _replica.Now >= _quietUntil && !_replica.Log.IsNewcomer;

    public LogRole Role =>
        _vote is { IsOpen: true } ? LogRole.Candidate : _preVote is { IsOpen: true } ? LogRole.PreCandidate : LogRole.Follower;

    /// <summary>How long ago this node asked for votes.</summary>
    public TimeSpan SinceAsked => _replica.Now - MonotonicTime.Min(_askedAt, _replica.Now);

    private TimeSpan Extra
    {
        get
        {
            TimeSpan extra = _replica.Log.Backoff.Extra(_replica.Options.ElectionTimeoutMax);
            if (Mutants.IsOn(_replica.Mutations, DotNextMutations.NeverWaitsLonger))
            {
                extra = TimeSpan.Zero;
            }

            return extra;
        }
    }

    // DotNext ignores the term in a refused pre-vote, so the only node with a full log could be refused for ever.
    private Term NextTerm => (_highestHeard > _replica.Log.Term ? _highestHeard : _replica.Log.Term).Next;

    // DotNext counts the votes of its members, which follow the log with a delay.
    private bool MayStand =>
        MayVote && _replica.Now >= _standsFrom && _replica.Rollback.MayStand
        && _replica.Roster.AsSpan().SequenceEqual(_replica.Log.Configuration.Voters.AsSpan());

    public bool MayVoteFor(in RaftMessage request) => MayVote && _replica.Rollback.MayVoteFor(request);

    /// <summary>Helps nobody to be elected for one minimum election timeout.</summary>
    /// <returns>For how long.</returns>
    public TimeSpan Promise()
    {
        (_backsOffUntil, _preVoteExtra) = (MonotonicTime.DistantPast, TimeSpan.Zero);
        KeepQuiet(_replica.Now + _replica.Options.ElectionTimeoutMin);
        if (Mutants.IsOn(_replica.Mutations, DotNextMutations.VotesWithinPromise))
        {
            _quietUntil = _replica.Now;
        }

        return _replica.Options.ElectionTimeoutMin;
    }

    public void KeepQuiet(MonotonicTime until) => _quietUntil = MonotonicTime.Max(_quietUntil, until);

    /// <summary>Lets the others stand first: DotNext keeps a node's timeout, so the same one would win again.</summary>
    public void StandBack()
    {
        if (_replica.Log.Configuration.Voters.Length > 1)
        {
            _standsFrom = _replica.Now + _replica.Options.ElectionTimeoutMax + _replica.Options.HeartbeatInterval;
        }
    }

    public void Heard(Term term) => _highestHeard = term > _highestHeard ? term : _highestHeard;

    /// <summary>DotNext stands: a new term, and this node's vote in it.</summary>
    public Term Stand()
    {
        Term term = NextTerm;
        _replica.Log.SaveHardState(term, _replica.Self);
        _vote?.Close();

        // The deadline counts from the sync of this vote.
        _vote = new Ballot(_replica, term, MayStand, MonotonicTime.DistantFuture);
        return term;
    }

    /// <summary>
    /// Asks for the votes, before DotNext starts its own timeout, which is fixed and too short for slow disks. DotNext then
    /// counts the answers (<see cref="HasVoteOf"/>). It holds its lock meanwhile, so see <see cref="GiveWayTo"/>.
    /// </summary>
    public Task CollectVotes()
    {
        (Ballot vote, RaftLog log, RaftOptions options) = (_vote!, _replica.Log.Entries, _replica.Options);
        _askedAt = _replica.Now;
        vote.Deadline = _askedAt + ((options.ElectionTimeoutMin + options.ElectionTimeoutMax) / 2) + Extra;
        return Task.WhenAll(_replica.Log.Configuration.Voters.Select(
            voter => vote.Ask(RaftMessage.VoteRequest(_replica.Self, voter, vote.Term, log.LastIndex, log.LastTerm))));
    }

    /// <summary>Stops collecting votes for a request that DotNext must see: that of a leader, or of a later candidate.</summary>
    public void GiveWayTo(in RaftMessage request)
    {
        if (request.Kind != RaftMessageKind.PreVoteRequest && request.Term >= _vote?.Term)
        {
            StopCollecting();
        }
    }

    public void StopCollecting() => _vote?.Close();

    /// <summary>Term and vote are on disk. Another node's election is given time to end.</summary>
    public void Synced()
    {
        if (_replica.Log.VotedFor != _replica.Self && _replica.Follower.Leader.IsNone)
        {
            _backsOffUntil = _replica.Now + Extra;
        }
    }

    /// <summary>DotNext has other members: its next pre-vote may begin with a voter that the last one did not ask.</summary>
    public void ForgetPreVote()
    {
        _preVote?.Close();
        _preVote = null;
    }

    public Task<bool> AskForPreVote(NodeId voter, LogIndex lastIndex, Term lastTerm)
    {
        if (_preVote is null || _preVote.HasAsked(voter))
        {
            _preVote?.Close();
            _vote?.Close();
            bool mayStand = MayStand && _replica.Log.IsHardStateDurable && _replica.Now >= _backsOffUntil;
            _preVote = new Ballot(
                _replica, NextTerm, mayStand, _replica.Now + _replica.Options.ElectionTimeoutMin + _preVoteExtra);
            _replica.Gate.Ask(Errands.News);
        }

        return _preVote.Ask(RaftMessage.PreVoteRequest(_replica.Self, voter, _preVote.Term, lastIndex, lastTerm));
    }

    public bool HasVoteOf(NodeId voter, Term term) => _vote?.Term == term && _vote.HasGranted(voter);

    public void Receive(in RaftMessage answer)
    {
        bool isPreVote = answer.Kind == RaftMessageKind.PreVoteResponse;
        Ballot? ballot = isPreVote ? _preVote : _vote;
        if (answer.Granted)
        {
            if (answer.Term == ballot?.Term)
            {
                ballot.Take(answer.From, isGranted: true);
                if (isPreVote && _replica.Now >= ballot.Deadline && ballot.Term > _replica.Log.Term)
                {
                    // The round trip is longer than the ballot was.
                    _preVoteExtra = MonotonicTime.Min(_replica.Now, ballot.Deadline + _replica.Options.ElectionTimeoutMax)
                        - ballot.BeganAt;
                }
            }

            return;
        }

        Heard(answer.Term);
        if (!isPreVote)
        {
            ballot?.Take(answer.From, isGranted: false);
        }
        else if (answer.Term >= ballot?.Term)
        {
            ballot.Close();
        }
    }

    /// <summary>Answers a request for a vote or pre-vote, once the vote is on disk.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isGranted">What DotNext decided.</param>
    public void Answer(in RaftMessage request, bool isGranted)
    {
        bool grants = isGranted && MayVoteFor(request) && !GoesFirst(request);
        if (grants)
        {
            _preVote?.Close();
        }

        Term term = grants ? request.Term : _replica.Log.Term;
        _replica.Log.Send(request.Kind == RaftMessageKind.PreVoteRequest
            ? RaftMessage.PreVoteResponse(_replica.Self, request.From, term, grants)
            : RaftMessage.VoteResponse(_replica.Self, request.From, term, grants));
    }

    // DotNext's voters grant pre-votes only from their own timeout on, so two of them would often encourage each other and split
    // the vote. One that has won its pre-vote goes first; of two that are still asking with equal logs, the lower number does.
    private bool GoesFirst(in RaftMessage rival) =>
        rival.Kind == RaftMessageKind.PreVoteRequest && _preVote is { } own && own.Term == rival.Term
        && (own.IsWon || (own.IsOpen && _replica.Self.Value < rival.From.Value && own.AsksWithLogOf(rival)));

    public void Tick()
    {
        if (!MayVote)
        {
            _preVote?.Close();
        }

        // A DotNext voter refuses pre-votes for its own random timeout, which may be the longer one. If that voter's log is the
        // shorter, waiting for this node's next timeout would double the time without a leader.
        _preVote?.Repeat();
        _preVote?.Tick();
        _vote?.Repeat();
        _vote?.Tick();
        if (_vote is not null && (_vote.Term < _replica.Log.Term || !_replica.Follower.Leader.IsNone))
        {
            _vote.Close();
        }
    }
}
