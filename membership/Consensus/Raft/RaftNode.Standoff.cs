namespace Cluster.Consensus;

/*
Two voters need each other for everything. When one is gone for good the other may go on alone: it takes a new term, votes for itself,
and its first entry there is a configuration in which it is the only voter and the other a learner. Why nothing is lost, and there are never
two leaders (S1, election safety, S2); A goes alone, B was stopped:

1. A holds everything that is committed. Let C be the newest configuration in A's log, final or joint, committed or not. Its voters are A and B, A is one in each half, and in
   no half B's votes are a majority. What was committed by configurations before C's predecessor is before C in A's log, because C was appended only when that
   predecessor was committed (RaftNode.Configuration.cs). By the predecessor P, by C, and by any successor S that B may hold, nothing is committed without A's copy, on disk:
   a. P: if C is joint, P is C's outgoing half. If C is final, P is joint and has C as a half, and needs both; or, where only learners changed, it has C's voters and votes.
   b. C: it needs each half.
   c. S: it was appended only when C was committed, with A's copy. If C is joint, S is its incoming half; if C is final, S is joint and has C as its outgoing half, or it has C's
      voters and votes. So S needs A's copy of an entry at or behind S, and A does not hold S. S's own successor would need S to be committed.
   By the same count nobody is elected by P, C or S without A's vote, and A gives it to nobody whose log is behind C (Raft §5.4.1). So no other entry than C comes to stand in its place: a
   leader whose log lacks C would have been elected without A, or by A before it took C into its log, and then A would have refused C as of an older term.
2. That holds unless B went alone before, against a former life of A, which B had stopped. So A must have been in step in this life of its process:
   it was elected by others' votes (or its own alone, in a configuration of one), or a leader returned the number that A drew for this life after A
   held that leader's newest configuration. A leader that is alone does that only once A holds the configuration in which A is a learner. After that
   moment B can go alone only if A is stopped, and then this life of A is over. A restarted node is therefore not in step until it meets the
   other: it never goes alone from boot, and nobody's word replaces that: who says that B is stopped does not know what B did before.
3. B can't lead, nor can anybody else. B's own way alone is closed by 2, because A was not stopped. Any election needs A's vote: by P, C and S as in 1, and
   by every older configuration because a majority of it holds P, and A's log is further than that of whoever goes by it, and B no longer votes. Should B be
   running again when A goes alone (it was switched off and on), it needs A's vote all the same, and is not in step before it meets A.
4. What A heard of B must not be newer than the proof that B was stopped: A's intent has to be noted, on disk, and nothing of B may have arrived
   since. The owner vouches that B was stopped, after the note or before it but not heard since; a B that is heard again makes the vouching void.
5. A keeps its patience: it stands only when what it promised B has run out. Others may still count on what B told in that time.
6. The term is new, and A's vote in it is on disk before A leads. B led no later term than A's: that took A's vote.
7. The entry with which A begins replaces C, or follows it if C stays in its log uncommitted: it is decided by A alone in any case, and A is in every half of C.

The owner may establish 2 and 3 in other ways, which docs/internals/membership.md argues: A is also in step after its own join or
a restart point, and a B in maintenance closes its own way alone, so that it need not be stopped.
*/
public sealed partial class RaftNode
{
    private Standoff _standoff;
    private ulong _standoffTicket;

    // Nothing has arrived from the peer since the intent, noted in this life, was on disk.
    private bool _isStandoffQuiet;

    // In this life this node was shown to hold everything that was committed at that time.
    private bool _isInStep;

    // On a candidate: the peer without whose vote it goes on.
    private NodeId _goesWithout;

    private bool IsStandoffDurable => !_standoff.IsNone && _standoffTicket <= _persistedTicket;

    /// <inheritdoc/>
    public void NoteStandoff(Standoff standoff, MonotonicTime now)
    {
        Observe(now);
        if (_beginning == LogBeginning.Begun && (standoff != _standoff || !standoff.IsNone))
        {
            WriteStandoff(standoff);
        }
    }

    /// <inheritdoc/>
    public void ContinueInStep(LogIndex commit, MonotonicTime now)
    {
        Observe(now);
        if (!_isInStep && !_isNewcomer && !_rollback.IsRolledBack && commit <= _log.LastIndex)
        {
            _isInStep = true;
            Received(commit);
            AdvanceFollowerCommit(commit);
        }
    }

    /// <inheritdoc/>
    public bool TryGoAlone(NodeId stopped, MonotonicTime now, out string refusal)
    {
        Observe(now);
        bool isOnItsWay = _role == LogRole.Candidate && _goesWithout == stopped && !stopped.IsNone;
        string? problem = isOnItsWay ? null : WhyNotAlone(stopped);
        refusal = problem is null ? "" : $"continuing without the other node was refused: {problem}";
        if (problem is null && !isOnItsWay)
        {
            AdoptTerm(_term.Next, votedFor: _self);
            _role = LogRole.Candidate;
            _isSuccessor = false;
            _hasAskedForVotes = false;
            _goesWithout = stopped;
            AskForVotesOnceDurable();
            FlushProposals();
        }

        return problem is null;
    }

    private string? WhyNotAlone(NodeId stopped)
    {
        NodeId partner = Configuration.PartnerOf(_self);
        if (_isNewcomer || partner.IsNone || partner != stopped)
        {
            return $"a node can continue alone only if it is one of exactly two voters and keeps its vote ({Configuration})";
        }

        if (Configuration.HasMajorityInAnyHalf(stopped))
        {
            return $"the other node has a majority of the votes by itself ({Configuration}), so it may have committed entries that this node lacks: bring it back";
        }

        bool isInStep = _isInStep && !_rollback.IsRolledBack;
        if (Mutants.IsOn(_options.Mutations, RaftMutations.GoesAloneOutOfStep))
        {
            isInStep = true;
        }

        if (!isInStep)
        {
            return "this node has not been in sync with the other node since it started, so that node may have continued alone: wait until they connect";
        }

        if (_standoff.Peer != stopped || !IsStandoffDurable)
        {
            return $"the intent to fence node {stopped.Value} is not on disk (recorded: node {_standoff.Peer.Value}, attempt {_standoff.Attempt}): record it, wait until it is durable, then fence the node";
        }

        if (!_isStandoffQuiet)
        {
            return $"the other node has been heard since attempt {_standoff.Attempt} was recorded: record a new attempt, then fence it again";
        }

        if (Mutants.IsOn(_options.Mutations, RaftMutations.GoesAloneImpatiently))
        {
            return null;
        }

        return IsQuiet
            ? $"this node's minimum election timeout has not passed yet: try again in {(MonotonicTime.Max(_quietUntil, PromiseAsLeader()) - _now).TotalMilliseconds:F0} ms"
            : null;
    }

    private MonotonicTime PromiseAsLeader() => _role == LogRole.Leader ? PromisedUntil() : MonotonicTime.DistantPast;

    // The vote is on disk: the candidate leads without the other, unless that has been heard meanwhile.
    private void LeadAlone()
    {
        if (WhyNotAlone(_goesWithout) is null)
        {
            BecomeLeader();
        }
        else
        {
            BecomeFollower(NodeId.None);
        }
    }

    // The first entry of the term in which this node goes alone. As every first entry it decides what earlier leaders left.
    private void AppendAlone()
    {
        var votes = new SortedDictionary<NodeId, int> { [_self] = Configuration.VotesOf(_self) };
        SortedSet<NodeId> learners = [.. Configuration.Learners, .. Configuration.LearnersNext, _goesWithout];
        AppendConfiguration(new ClusterConfiguration([_self], learners: learners, votes: votes));
    }

    private void StandoffPersisted(ulong before, ulong ticket) =>
        _isStandoffQuiet |= !_standoff.IsNone && _standoffTicket > before && _standoffTicket <= ticket;

    private void HeardOf(NodeId node) => _isStandoffQuiet &= node != _standoff.Peer;

    // The commit index has moved: what the note was for is over once the peer has no vote any more.
    private void ForgetStandoffIfOver()
    {
        if (!_standoff.IsNone && ConfigurationIndex <= _commit && !Configuration.IsVoter(_standoff.Peer))
        {
            WriteStandoff(default);
        }
    }

    // No message waits for this write: it says nothing to the others.
    private void WriteStandoff(Standoff standoff)
    {
        _standoff = standoff;
        _isStandoffQuiet = false;
        _standoffTicket = ++_lastTicket;
        Effects.Writes.Add(LogWrite.SaveHardState(_standoffTicket, StoredState));
    }
}
