using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>What was heard of the peer, for how long it has been silent, and what is done when it speaks again.</content>
internal sealed partial class TwoNodeStandoff
{
    private readonly SortedDictionary<NodeId, MonotonicTime> _heard = [];
    private readonly HungDiskRetreat _retreat = new(options.Self, state, targetLevels);
    private NodeId _partner;
    private MonotonicTime _pairedAt = MonotonicTime.DistantPast;
    private MonotonicTime _askAgainAt = MonotonicTime.DistantPast;
    private MonotonicTime _mayActUntil = MonotonicTime.DistantPast;

    // A poison pill can't stop a later boot than the one that it was written for. Any other device can.
    private MonotonicTime _switchMayActUntil = MonotonicTime.DistantPast;
    private string _orderedBoot = "";
    private bool _hasSpoken;
    private bool _isAtDevice;
    private bool _hasNoticedRestart;
    private int _callBacks;

    /// <summary>A link that lets a message through now and then must not keep both from ever going on: so often a mere word ends a round without the two having a quorum in between.</summary>
    private const int MostCallBacks = 3;

    /// <summary>
    /// Whether the peer is about to lose its power, whatever is heard of it. This node then sends only pings: with quorum, work
    /// could move to that peer, and this node could leave.
    /// </summary>
    public bool IsPastRecall => _phase == Phase.Ordered && _isAtDevice;

    /// <summary>A device gets the order within <paramref name="lead"/>, and then has half the deadline to act.</summary>
    /// <returns>False if it must not get it, because the attempt was called back or this node's turn would be over.</returns>
    public bool ReachedDevices(uint attempt, TimeSpan lead, MonotonicTime now)
    {
        TimeSpan length = lead + (_deadline / 2);
        bool isInTime = _phase == Phase.Ordered && attempt == (uint)_intent.Attempt
            && (now + length <= _orderedAt + _deadline || turns.With(_peer).NextStart(now, length) == now);
        if (isInTime)
        {
            (_isAtDevice, _mayActUntil) = (true, MonotonicTime.Max(_mayActUntil, now + length));
            turns.Extend(_peer, now + length);
        }

        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.RecallAcceptedOrder))
        {
            _isAtDevice = false;
        }

        return isInTime;
    }

    /// <summary>Something was heard of a node.</summary>
    public void Heard(NodeId node, MonotonicTime now)
    {
        if (node == _partner && state.FindNode(node) is { } peer)
        {
            silence.End(peer, _heard.ContainsKey(node), now);
            inquiry.SilentPeer = NodeId.None;
            kubelet.Forget(node);
            (_hasStoppedInTime, _observed) = (false, null);
        }

        _heard[node] = now;
        _hasSpoken |= node == _peer;
    }

    /// <summary>The daemon that left a <see cref="RestartPoint"/> had heard the peer.</summary>
    public void MetBefore(NodeId peer, MonotonicTime now) => _heard.TryAdd(peer, now);

    /// <summary>Whether the peer can commit nothing without this node, unless it has this machine stopped.</summary>
    public bool HoldsAllCommits(Incarnation ownLife)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.PointFromMaintenance) && maintenance.MayBeLeftBehind)
        {
            return true;
        }

        return Other() is { IsNone: false } peer && MayAct(peer, ownLife) && !maintenance.MayBeLeftBehind;
    }

    bool IDuty.IsIdle => !_retreat.IsSilent;

    /// <summary>
    /// Whether an answer without an incarnation ends the peer's silence (L5). A daemon that has restarted after a crash sends
    /// nothing else until it may vote. It counts once for each loss of quorum, so a peer that never takes part is still fenced.
    /// </summary>
    public bool NoticeRestart(Pong pong, MonotonicTime now)
    {
        bool isBack = !_hasNoticedRestart
            && Missed(now) is { State: NodeLifeState.Up } peer && peer.Id == pong.From && peer.BootId == pong.BootId;
        _hasNoticedRestart |= isBack;
        return isBack;
    }

    /// <summary>
    /// The node that a device may still switch off by this one's own order, though it was called back or nobody knows what became of it: its vote is not to be counted on. None when there is no such.
    /// </summary>
    public NodeId MayStillBeStopped(MonotonicTime now) =>
        now < _mayActUntil && (now < _switchMayActUntil || !HasRebooted) ? _peer : NodeId.None;

    private bool HasRebooted =>
        _orderedBoot.Length > 0 && state.FindNode(_peer) is { BootId.Length: > 0 } peer && peer.BootId != _orderedBoot;

    /// <summary>This process was stalled: the silence may be its own.</summary>
    void IDuty.Paused(TimeSpan gap, MonotonicTime now)
    {
        silence.Stall(gap, _partner.IsNone ? now : turns.With(_partner).AgreedAt, now);
        _retreat.Paused();
        foreach (NodeId node in _heard.Keys.ToArray())
        {
            _heard[node] = now;
        }
    }

    /// <summary>
    /// Whether this life of the daemon knows what was decided, and has heard the peer. In step it may be by a third's word: where others voted until a moment ago, the two may never
    /// have exchanged a message, and it would not be known whether they ever could.
    /// </summary>
    private bool HasMet(NodeId peer) => log.Status.IsInStep && _heard.ContainsKey(peer);

    /// <summary>Whether the peer has spoken since its end was ordered. A stall of this process says nothing of it: what came in meanwhile is read next.</summary>
    private bool HasMetAgain(MonotonicTime now)
    {
        bool hasMet = (_hasSpoken && _callBacks < MostCallBacks) || HasQuorum(now);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.KeepStandoffOrders))
        {
            hasMet = false;
        }

        return hasMet;
    }

    /// <summary>The silence is over for which the peer was to be switched off. If the order has reached its switch already, it falls silent again, and another round finds it off.</summary>
    private void CallBack(MonotonicTime now, List<(OperationId Operation, uint Attempt)> cancels)
    {
        cancels.Add((default, (uint)_intent.Attempt));
        _attempts[^1] = _attempts[^1] with { Outcome = Unreported(now) with { Detail = "the peer has answered again" } };
        Withdraw(now);
        _callBacks++;
    }

    /// <summary>Without a leader two that meet again would hear each other only when one stands for election, and an agent that tries again and again may be quicker.</summary>
    private void AskForSignOfLife(MonotonicTime now, List<PeerMessage> messages)
    {
        NodeId? asked = _phase is Phase.Noted or Phase.Ordered ? _peer : _phase == Phase.Watching ? Missed(now)?.Id : null;
        if (asked is { } peer && now >= _askAgainAt)
        {
            _askAgainAt = now + settings.Timing.HeartbeatInterval;
            messages.Add(new Ping(options.Self, peer, options.Self, _intent.Attempt));
        }
    }

    private void AskKubelet(MonotonicTime now)
    {
        if (state.FindNode(_partner) is { Kubelet.Length: > 0 } peer && now - silence.Since > kubelet.AskAfter)
        {
            kubelet.Ask(peer, now, turns.AreKept ? TimeSpan.Zero : released.TurnAgainst(peer));
        }
    }

    /// <summary>The peer while it has been silent for longer than a lease.</summary>
    private NodeRecord? Missed(MonotonicTime now) =>
        AwaitsPeer && HasMet(_partner) && !HasQuorum(now) && now > silence.Since + settings.Timing.LeaseBound
            ? state.FindNode(_partner)
            : null;

    /// <summary>Notes since when these are two: until then the peer's messages may all have gone to a third, who led, and its silence meant nothing.</summary>
    private void NotePair(MonotonicTime now)
    {
        NodeId other = Other();
        if (other != _partner)
        {
            _partner = other;
            _pairedAt = now;
            (_hasStoppedInTime, _observed) = (false, null);
            silence.Reset(now);
        }
    }

    /// <summary>While this node sends nothing, the peer's silence does not count.</summary>
    private void Retreat(LogStall? stall, MonotonicTime now)
    {
        _retreat.Tick(_partner.IsNone && stall is not null ? Dependant() : _partner, stall, HasQuorum(now), now);
        _pairedAt = _retreat.IsSilent ? now : _pairedAt;
    }

    /// <summary>While this node gains or loses its vote it has no partner, but is still the partner of the other.</summary>
    private NodeId Dependant() => settings.Values.Quorum.TwoNode
        ? log.Configuration.Voters.FirstOrDefault(voter => log.Configuration.PartnerOf(voter) == options.Self)
        : NodeId.None;

    /// <summary>When no lease that the peer was ever given can still be good, and it has been silent for as long.</summary>
    private MonotonicTime Over(NodeId peer) => Over(peer, _heard.GetValueOrDefault(peer, MonotonicTime.DistantPast));

    private MonotonicTime Over(NodeId peer, MonotonicTime heardAt)
    {
        MonotonicTime heard = MonotonicTime.Max(heardAt, _pairedAt) + settings.Timing.LeaseBound;
        return MonotonicTime.Max(MonotonicTime.Max(heard, contacts.Of(peer).LeaseOver), former.OverAt);
    }
}
