using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Two-node mode: of two voters neither is a majority without the other, so when one is silent the other has it switched off, and goes on alone once that is proven. The
/// intent can't be committed first; it stands, synced, in this node's own log before the agent is called (S4), and is committed, with the attempt and what was observed,
/// once this node goes on alone.
/// </summary>
/// <remarks>
/// <para>Why no healthy node is switched off, and not both:</para>
/// <para>1. Only a life of this daemon that is in step (<see cref="ReplicatedLogStatus.IsInStep"/>), has heard its peer and belongs to an assembled cluster acts: never one that has
/// just booted, nor one that was brought in step by a third which voted until now. Two nodes that boot at once while the network is down wait for each other, or for an operator. One that
/// belongs to none acts only where both have committed an attempt on the other. None acts whose peer's vote is the majority by itself: that one may lead without it, and is never gone on without.</para>
/// <para>2. It acts only while it has no quorum itself and has heard nothing at all of the peer for as long as a lease can last by any clock; a stall of its own, and that
/// the two become a pair, count as having heard the peer (L3). Whatever is heard until the peer is proven off withdraws the intent, and calls the agent back: where one switch carries links and
/// management controllers, both come back at the same moment. So the peer is asked for a sign of life all the time. Only an order that has reached its device runs to its end.</para>
/// <para>3. Each order lies within a turn of its own (<see cref="PairTurns"/>), so the two never have orders under way at once (L9).</para>
/// <para>4. It goes on alone only with evidence that the peer was stopped after the intent was on disk. That a device's fabric was cut is none: the peer would live on.</para>
/// <para><see cref="PairMaintenance"/> makes the one exception to 4. A <see cref="RestartPoint"/> carries 1 over.</para>
/// <para>And not again and again: while as many operations as may have begun to act within the governor's window, or the peer's is held back for its failures, it waits.</para>
/// </remarks>
internal sealed partial class TwoNodeStandoff(
    MembershipOptions options,
    SettingsInForce settings,
    ClusterState state,
    DutyLog log,
    TwoNodeLog pair,
    LeaseGrantor grantor,
    LeaseHolder holder,
    Contacts contacts,
    FormerLeases former,
    TargetLevels targetLevels,
    PeerSilence silence,
    PairTurns turns,
    ReleasedTurns released,
    PowerInquiry inquiry,
    KubeletWatch kubelet,
    ShutdownOrder shutdown,
    PairMaintenance maintenance) : IDuty
{
    private const int MaxAttemptsKept = 20;

    private static readonly TimeSpan s_reportGrace = TimeSpan.FromSeconds(2);
    private readonly List<PairAttempt> _attempts = [];
    private Phase _phase;
    private NodeId _peer;
    private Incarnation _life;
    private Standoff _intent;
    private ulong _number;
    private AttemptOutcome? _outcome;
    private FenceLevel _level = new(0, []);
    private TimeSpan _deadline;
    private int _failures;
    private string _trouble = "";
    private MonotonicTime _durableAt;
    private MonotonicTime _orderedAt;
    private MonotonicTime _firstOrderAt = MonotonicTime.DistantPast;
    private MonotonicTime _notBefore = MonotonicTime.DistantPast;

    private enum Phase
    {
        Watching,
        Noted,
        Ordered,
        Proven,
        Recording,
        LeavingBehind,
    }

    /// <summary>The newest attempts of the present silence, which the ledger can't hold yet.</summary>
    public IReadOnlyList<PairAttempt> Attempts => _attempts;

    /// <summary>What is going on, for people; empty when nothing is.</summary>
    public string Describe(MonotonicTime now, Incarnation ownLife)
    {
        string name = state.FindNode(_peer)?.Name ?? _peer.ToString();
        string trouble = _trouble.Length == 0 ? "" : $" ({_trouble})";
        return _phase switch
        {
            Phase.Noted => $"the intent to fence {name} to reach the disk",
            Phase.Ordered => $"proof that {name} is off: attempt {_intent.Attempt} is in progress{trouble}",
            Phase.Proven => $"continuing without {name}, which is proven off{trouble}",
            Phase.Recording => "",
            _ when Other() is { IsNone: false } other && !HasMet(other) && !HasQuorum(now) =>
                $"{state.FindNode(other)?.Name ?? other.ToString()} to come back: this daemon has not connected to it since it started, and does not fence it before that",
            _ when Opponent(now) is { } peer && !MayAct(peer.Id, ownLife) =>
                $"{peer.Name} to come back: this node is not a member of the assembled cluster, "
                + $"so it does not fence {peer.Name}; bring {peer.Name} back",
            _ when Opponent(now) is { } peer => Waiting(peer, now),
            _ when Other() is { IsNone: false } other && !HasSay(other) && !HasQuorum(now) =>
                $"{state.FindNode(other)?.Name ?? other.ToString()} to come back: it has a majority of the votes by itself, so nothing is committed without it",
            _ when maintenance.MayLeaveBehind && !HasQuorum(now) =>
                $"{state.FindNode(Other())?.Name} to come back: it is in maintenance, "
                + $"and this node continues alone after {maintenance.Wait.TotalSeconds:0} s of silence",
            _ when Missed(now) is { IsSpared: true } peer =>
                $"{peer.Name} to come back: it is in maintenance; bring it back, or make sure that it is off and confirm that",
            _ => "",
        };
    }

    /// <summary>Whether an operation is about the life that was proven off here: what is to be recorded of it is not to be done again.</summary>
    public bool Owns(FenceOperation operation) =>
        _phase is Phase.Proven or Phase.Recording && operation.Node == _peer && operation.Incarnation == _life;

    /// <summary>
    /// Whether this leader may have the other voter's node switched off although the majority needs its vote: it goes on alone then, as when the other had fallen silent. The other's
    /// daemon may be there and vote, while its node can't join before a former life of it is fenced; they would wait for each other for ever.
    /// </summary>
    public bool CanGoOnWithout(NodeId peer, Incarnation ownLife) =>
        !peer.IsNone
        && Other() == peer
        && HasSay(peer)
        && state.FeatureLevel >= FeatureLevels.Membership
        && HasMet(peer)
        && !MayBeBehind
        && (ownLife == Incarnation.None || state.IsAssembled(ownLife))
        && targetLevels.Of(peer).Count > 0;

    /// <summary>On a leader whose own node is to be fenced, and can't be while it is needed: the other one is to lead, and may go on without it.</summary>
    public void HandOver(MonotonicTime now)
    {
        if (Other() is { IsNone: false } other)
        {
            pair.TryTransfer(other, now, out _);
        }
    }

    /// <summary>What came of an order.</summary>
    public void Finished(uint attempt, AttemptOutcome outcome, MonotonicTime now)
    {
        if (_phase != Phase.Ordered || attempt != (uint)_intent.Attempt)
        {
            return;
        }

        _mayActUntil = AttemptFailures.IsInDoubt(outcome.Failure) ? _mayActUntil : MonotonicTime.DistantPast;
        _attempts[^1] = _attempts[^1] with { Outcome = outcome };
        if (ProvesStopped(outcome))
        {
            turns.Succeeded(_peer);
            _outcome = outcome;
            _trouble = "";

            // A peer that spoke while its device was at work must first be silent for a lease.
            (_phase, _observed) = IsPastRecall && _hasSpoken ? (Phase.Watching, (_life, _level, _deadline, outcome)) : (Phase.Proven, _observed);
        }
        else
        {
            string why = outcome.Succeeded ? $"{Words.Of(outcome.Evidence)} does not prove that it is off" : outcome.Detail;
            Fail($"attempt {attempt}{(outcome.Device.Length > 0 ? $" with {outcome.Device}" : "")} failed: {why}", now);
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        Incarnation ownLife = host.LocalIncarnation;
        NotePair(now);
        Retreat(host.Stall, now);
        released.IsResuming = host.IsResuming;
        _hasNoticedRestart = _hasNoticedRestart && !HasQuorum(now);
        released.NoticeSettings(log.Status.IsLeader, log.Status.IsLeader ? log.Status.ConfirmedAt : holder.GrantedAsOf, now);
        silence.Record(HasQuorum(now), now, host.Submit);
        inquiry.SilentPeer = Opponent(now) is { } peer && MayAct(peer.Id, ownLife)
            && (AwaitsPeer || state.FindNode(options.Self) is { IsMaintained: true })
                ? peer.Id
                : NodeId.None;
        _hasStoppedInTime |= inquiry.PeerSign is not null && maintenance.IsInTime(now);
        AskKubelet(now);
        _window.Tick(now);
        switch (_phase)
        {
            case Phase.Watching when Outwaited(now, ownLife) is { } absent:
                Note(absent, now);
                _phase = Phase.LeavingBehind;
                break;
            case Phase.LeavingBehind:
                LeaveBehind(now, ownLife);
                break;
            case Phase.Watching:
                Watch(now, ownLife);
                break;
            case Phase.Noted when !MayStillAct(now, ownLife):
                // The link has healed before anything was done, or what was learned meanwhile holds it back.
                Withdraw(now);
                _word = null;
                break;
            case Phase.Noted when log.Status.DurableStandoff == _intent && _word is not null:
                _durableAt = now;
                TakeWord();
                break;
            case Phase.Noted when log.Status.DurableStandoff == _intent && _observed?.Life == _life:
                _durableAt = now;
                TakeObserved();
                break;
            case Phase.Noted when log.Status.DurableStandoff == _intent:
                Order(host, now);
                break;
            case Phase.Ordered when !IsPastRecall && HasMetAgain(now):
                CallBack(now, host.Effects.FenceCancels);
                break;
            case Phase.Ordered when now > _orderedAt + _deadline + s_reportGrace:
                host.Effects.FenceCancels.Add((default, (uint)_intent.Attempt));
                Finished((uint)_intent.Attempt, Unreported(now), now);
                break;
            case Phase.Proven:
                GoAlone(now);
                break;
            case Phase.Recording when !host.IsResuming || Opponent(now) is not null:
                Record(now, ownLife);
                break;
            default:
                break;
        }

        AskForSignOfLife(now, host.Effects.Messages);
    }

    private void Watch(MonotonicTime now, Incarnation ownLife)
    {
        _number = Math.Max(_number, log.Status.DurableStandoff.Attempt);
        if (Opponent(now) is not { } peer)
        {
            _failures = 0;
            _delayMs = null;
            _trouble = "";
            _callBacks = HasQuorum(now) ? 0 : _callBacks;
            if (HasQuorum(now))
            {
                _attempts.Clear();
            }

            if (!log.Status.DurableStandoff.IsNone && HasQuorum(now) && !HasCommittedAttempt)
            {
                // Of a former life of this process, or of a round that was overtaken: the two have met.
                Withdraw(now);
            }

            return;
        }

        if (MayAct(peer.Id, ownLife) && (HasObservedStop(peer) ? !MayBeBehind : IsDue(peer, now)))
        {
            Note(peer, now);
        }
    }

    private bool IsDue(NodeRecord peer, MonotonicTime now) =>
        LevelsOf(peer.Id).Count > 0 && !AwaitsReport(now) && now >= ActsAt(peer, now) && WhyHeldBack(peer, now).Length == 0;

    private AttemptOutcome Unreported(MonotonicTime now) => new(
        false, Evidence.None, AttemptFailures.Unreported, "it was not reported in time", string.Join(", ", _level.Devices),
        now - _orderedAt);

    private bool ProvesStopped(AttemptOutcome outcome)
    {
        if (Mutants.IsOn(options.Mutations, MembershipMutations.GoAloneUnproven))
        {
            return true;
        }

        return outcome.Succeeded && FailoverRules.ProvesStopped(outcome.Evidence);
    }

    /// <summary>The intent stays on disk while a device may still act on it, so that a next daemon knows of that.</summary>
    private void Withdraw(MonotonicTime now)
    {
        _phase = Phase.Watching;
        if (now >= turns.BusyUntil(_partner))
        {
            pair.NoteStandoff(default, now);
        }
    }

    private void Note(NodeRecord peer, MonotonicTime now)
    {
        _peer = peer.Id;
        _life = peer.Incarnation;
        _intent = new Standoff(peer.Id, ++_number);
        _phase = Phase.Noted;
        pair.NoteStandoff(_intent, now);
    }

    /// <summary>The other of two voters, while this one has no quorum, does not hear it and has a say against it; null otherwise.</summary>
    private NodeRecord? Opponent(MonotonicTime now)
    {
        NodeId other = Other();
        if (other.IsNone || state.FeatureLevel < FeatureLevels.Membership || HasQuorum(now))
        {
            return null;
        }

        bool isSilent = now > Over(other) && HasSay(other);
        bool isInQuestion = state.FindNode(other) is { State: NodeLifeState.Up or NodeLifeState.Down or NodeLifeState.Fenced } node
            && (!node.IsSpared || _word is not null
                || state.OpenOperation(other, node.Incarnation)
                    is { IsAskedFor: true, IsCancelled: false } or { Running.Action: AttemptAction.SwitchOff });

        // A node that has left is never fenced, but it may have failed before its vote was taken.
        isInQuestion |= _word is not null && state.FindNode(other) is { State: NodeLifeState.Left };
        return isSilent && isInQuestion ? state.FindNode(other) : null;
    }

    /// <summary>
    /// Whether this node has a say against the other. Where the other's vote is the majority by itself, it leads without this one, which may not go on without it: to have it switched off
    /// would stop both.
    /// </summary>
    private bool HasSay(NodeId peer) => !log.Configuration.HasMajorityInAnyHalf(peer);

    /// <summary>The other of two voters; none where there are not two, or the settings do not ask for this mode.</summary>
    private NodeId Other() => settings.Values.Quorum.TwoNode ? log.Configuration.PartnerOf(options.Self) : NodeId.None;

    private bool HasQuorum(MonotonicTime now) =>
        log.Status.IsLeader ? now < log.Status.ConfirmedUntil : now < holder.Deadline;

    private bool MayAct(NodeId peer, Incarnation ownLife)
    {
        bool mayAct = HasMet(peer) && (IsAtWorkOn(peer, ownLife) || (ownLife != Incarnation.None && IsAssembled(peer, ownLife)));
        if (Mutants.IsOn(options.Mutations, MembershipMutations.FenceFromBoot))
        {
            mayAct = true;
        }

        return mayAct;
    }

    /// <summary>A resumed incarnation is listed again only a moment later. Until then its peer's entry counts (L7).</summary>
    private bool IsAssembled(NodeId peer, Incarnation ownLife) =>
        state.IsAssembled(ownLife)
        || (state.FindNode(options.Self) is { Resumptions: > 0 }
            && state.FindNode(peer) is { State: NodeLifeState.Up } other && state.IsAssembled(other.Incarnation));

    /// <summary>
    /// Neither node may be able to join before the other is fenced: then an attempt on the peer that both have committed says which of them is to go on, though this one is no member, or
    /// became one only while that attempt was being committed. It is carried out by this very process, or by a third.
    /// One that ended in doubt counts too: its device may act late, and no further attempt can be committed then (L1).
    /// </summary>
    private bool IsAtWorkOn(NodeId peer, Incarnation ownLife) =>
        state.FindNode(peer) is { } node
        && state.OpenOperation(peer, node.Incarnation) is { } operation
        && MayStopPeer(operation, ownLife);

    private bool MayStopPeer(FenceOperation operation, Incarnation ownLife) => operation.Attempts.Any(attempt =>
        attempt.Action == AttemptAction.SwitchOff
        && (attempt == operation.Running || (operation.Phase == FencePhase.SeekingEvidence && AttemptFailures.IsInDoubt(attempt.Failure)))
        && (attempt.Executor == options.Self
            ? attempt.ExecutorNonce == options.Nonce && (attempt.ExecutorIncarnation == Incarnation.None || attempt.ExecutorIncarnation == ownLife)
            : attempt.Executor != operation.Node));

    private IReadOnlyList<FenceLevel> LevelsOf(NodeId node) => FailoverForecast.ForRace(state, targetLevels.Of(node));

    private string Waiting(NodeRecord peer, MonotonicTime now)
    {
        const string WayOut = "bring it back, or make sure that it is off and confirm that";
        if (MayBeBehind)
        {
            return $"{peer.Name} to come back: {MayHaveContinued}; bring it back, by a power cycle if it hangs";
        }

        MonotonicTime at = ActsAt(peer, now);
        string why = WhyHeldBack(peer, now) switch
        {
            _ when targetLevels.Of(peer.Id).Count == 0 => $"no fencing level is configured for it; {WayOut}",
            _ when LevelsOf(peer.Id).Count == 0 =>
                $"its fencing levels only cut it off, which does not prove that it is stopped; {WayOut}",
            _ when at == MonotonicTime.DistantFuture => $"the two lost contact before they had agreed on turns to fence; {WayOut}",
            _ when _trouble.Length > 0 =>
                $"{_trouble.TrimEnd('.')}; the next attempt begins in {Math.Max(0, (at - now).TotalSeconds):0} s; {WayOut}",
            { Length: > 0 } held => $"{held}; {WayOut}",
            _ when AwaitsReport(now) => "a committed attempt is in progress",
            _ when peer.IsRestarting && now < Patience(peer) => "its daemon is restarting",
            _ when now < Patience(peer) && settings.Timing.Tolerance > TimeSpan.Zero =>
                $"it is fenced after {(at - silence.Since).TotalSeconds:0} s of silence, or once it is reported off",
            _ when now < at && !turns.HasCarrier =>
                $"this node has no carrier, so it gives way; its turn begins in {(at - now).TotalSeconds:0} s",
            _ when now < at => $"the other node may fence first; this node's turn begins in {(at - now).TotalSeconds:0} s",
            _ => "fencing is about to start",
        };
        return $"{peer.Name} to come back or to be proven off: {why}";
    }

    private void Order(IDutyHost host, MonotonicTime now)
    {
        NodeRecord peer = state.FindNode(_peer)!;
        if (NextLevel(_peer) is not { } level || InTurn(peer, now, now) > now)
        {
            // A change of the devices came in between, or the disk took the rest of the turn.
            Withdraw(now);
            return;
        }

        StopSign? sign = inquiry.PeerSign;
        _level = level;
        _deadline = targetLevels.DeadlineOf(_level, AttemptAction.SwitchOff, _peer);
        _durableAt = now;
        _orderedAt = now;
        _switchMayActUntil = LevelForecast.MeansOf(state, level) == FenceMeans.PoisonPill
            ? MonotonicTime.Min(_switchMayActUntil, _mayActUntil)
            : MonotonicTime.DistantFuture;
        (_mayActUntil, _orderedBoot) = (now + _deadline, peer.BootId);
        turns.Ordered(_peer, now + _deadline);
        _firstOrderAt = _firstOrderAt > silence.Since ? _firstOrderAt : now;
        _attempts.RemoveRange(0, Math.Max(0, _attempts.Count + 1 - MaxAttemptsKept));
        _attempts.Add(new PairAttempt(options.Self, _peer, (uint)_intent.Attempt, level, log.WallClockMs));
        (_hasSpoken, _isAtDevice) = (false, false);
        _phase = Phase.Ordered;
        FenceOrder order = new(
            default, (uint)_intent.Attempt, peer.Name, _level.Number, AttemptAction.SwitchOff, _deadline)
        {
            Devices = _level.Devices,
            Sign = sign?.Level == _level.Number ? sign : null,
            IsInTurn = turns.AreKept && sign is null,

            // A watchdog that is not petted without a lease stops both of two that lost each other: nobody may count on the peer's and go on.
            Guard = new TargetGuard(_life, TimeSpan.Zero, settings.Timing.LeaseBound, settings.Timing.ClockRateBound),
        };
        host.Order(order, now);
    }

    private void Fail(string trouble, MonotonicTime now)
    {
        _failures++;
        _trouble = trouble;
        _phase = Phase.Watching;
        int levels = Math.Max(LevelsOf(_peer).Count, 1);
        if (_failures % levels == 0)
        {
            double pause = settings.Fencing.RetryMin.TotalSeconds * Math.Pow(2, Math.Min((_failures / levels) - 1, 20));
            _notBefore = now + TimeSpan.FromSeconds(Math.Min(pause, settings.Fencing.RetryMax.TotalSeconds));
        }
    }
}
