using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// When this node may have an order to switch its peer off under way (L9). Whether it wants to is decided elsewhere, and has no
/// bearing on that. The argument is in docs/operating/two-nodes.md.
/// </summary>
/// <remarks>
/// It keeps a <see cref="TurnAgreement"/> with each node that could become its peer, so that one exists from the first moment.
/// </remarks>
internal sealed class PairTurns(
    MembershipOptions options, SettingsInForce settings, ClusterState state, DutyLog log, TargetLevels levels,
    PeerSilence silence, MonotonicTime start) : IDuty
{
    // In a larger cluster, only the last three voters can become a pair in one step.
    private const int MaxNodesThatAllAgree = 4;

    private readonly NodeMap<Neighbour> _neighbours = new();

    // The intent is on disk for as long as an order may be under way, so this is one of the former daemon.
    private NodeId _inheritedTarget = log.Status.DurableStandoff.Peer;
    private bool _isDiskHung;

    /// <summary>False while the peer may run a release without schedules. <see cref="ReleasedTurns"/> applies then.</summary>
    public bool AreKept => state.FeatureLevel >= FeatureLevels.Rules;

    /// <summary>False while none of this node's links to the others has a carrier.</summary>
    public bool HasCarrier { get; set; } = true;

    /// <summary>Whether this daemon is stopping, and will last until a later turn.</summary>
    public bool IsStopping { get; set; }

    /// <summary>The silence that neither node fences.</summary>
    public static TimeSpan Tolerated(MembershipTiming timing) => timing.Tolerance > TimeSpan.Zero
        ? TimeSpan.FromTicks(Math.Max(timing.LeaseBound.Ticks, (timing.Tolerance + SilenceAllowance.MarginOf(timing)).Ticks))
        : timing.LeaseBound;

    /// <summary>A turn has time for the delay and for each level, and to spare for a short stall and a deaf peer.</summary>
    public static TimeSpan LengthAgainst(
        NodeRecord target, IReadOnlyList<FenceLevel> levels, ClusterState state, ClusterSettings settings)
    {
        TimeSpan length = settings.Timing.LeaseBound + TimeSpan.FromSeconds(2);
        length += TimeSpan.FromMilliseconds(levels.Count == 0 ? 0 : state.Topology.DelayOf(levels[0], target.Name).MostMs);
        foreach (FenceLevel level in levels)
        {
            length += state.Topology.DeadlineOf(level, AttemptAction.SwitchOff, target, settings);
        }

        return length > settings.Quorum.TwoNodeDelay ? length : settings.Quorum.TwoNodeDelay;
    }

    public TurnAgreement With(NodeId peer) => Of(peer).Agreement;

    /// <summary>The earliest start of an order against the peer; the distant future while the two have no schedule.</summary>
    public MonotonicTime NextStart(NodeRecord peer, MonotonicTime notBefore, TimeSpan length)
    {
        if (Mutants.IsOn(options.Mutations, MembershipMutations.NoTurns))
        {
            return notBefore;
        }

        // To leave a turn unused is always safe, and the peer need not know of it.
        NodeRecord? own = FirstTurn.IsWorking(peer, state) ? state.FindNode(options.Self) : null;
        int unused = own switch
        {
            null => 0,

            // Each has one of the first two turns. So if a switch has taken both carriers, the first node is still first.
            _ when !HasCarrier && FirstTurn.Chosen(own, peer, state) is null => 2,
            _ => GivesWay(own, peer) ? 1 : 0,
        };
        return With(peer.Id).NextStart(notBefore, length, unused);
    }

    /// <summary>A device may act on an order until then, whatever its agent reports or is told meanwhile.</summary>
    public void Ordered(NodeId peer, MonotonicTime until) => Of(peer).Orders = (BusyUntil(peer), until);

    /// <summary>The newest order goes out only now, so its device may act until then.</summary>
    public void Extend(NodeId peer, MonotonicTime until) =>
        Of(peer).Orders = (Of(peer).Orders.Earlier, MonotonicTime.Max(Of(peer).Orders.Newest, until));

    /// <summary>The newest order has switched the peer off, so nothing more comes of it.</summary>
    public void Succeeded(NodeId peer) => Of(peer).Orders = (Of(peer).Orders.Earlier, MonotonicTime.DistantPast);

    /// <summary>Until when a device may act on an order of this daemon, or of the former one.</summary>
    public MonotonicTime BusyUntil(NodeId peer)
    {
        (MonotonicTime earlier, MonotonicTime newest) = Of(peer).Orders;
        bool isInherited = peer == _inheritedTarget;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.ForgetOrderAtRestart))
        {
            isInherited = false;
        }

        return MonotonicTime.Max(
            MonotonicTime.Max(earlier, newest),
            isInherited && state.FindNode(peer) is { } node ? start + LengthAgainst(node) : MonotonicTime.DistantPast);
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        _isDiskHung = host.Stall is { } stall && HungDiskRetreat.IsHung(stall, options.Self);
        if (!_inheritedTarget.IsNone && KnowsDeadlines && now > BusyUntil(_inheritedTarget))
        {
            _inheritedTarget = NodeId.None;
        }

        if (!settings.Values.Quorum.TwoNode && state.Nodes.Count != 2)
        {
            return;
        }

        // Requests that can't be answered would only leave the peer in doubt about more and more offers.
        MembershipTiming timing = settings.Timing;
        bool isInTouch = host.KnowsOfQuorum(now) || now < silence.Since + (timing.LeaseBound / 2);
        foreach (NodeRecord peer in state.Nodes)
        {
            if (!isInTouch || peer.Id >= options.Self || !MayBecomePair(peer))
            {
                continue;
            }

            // A new daemon of the peer has no turns until it is asked.
            Neighbour neighbour = Of(peer.Id);
            if (now >= neighbour.AskAt || neighbour.Daemon != (peer.Incarnation, peer.Resumptions))
            {
                Ask(peer, now, host.Effects.Messages);
            }
        }
    }

    public void Receive(TurnRequest request, MonotonicTime now, List<PeerMessage> messages)
    {
        if (state.FindNode(request.From) is not { } peer || state.FindNode(options.Self) is not { } own
            || own.Id >= peer.Id || !MayAgree)
        {
            return;
        }

        (TurnWish mine, TurnWish theirs) = (WishAgainst(peer, now), request.Wish);
        bool isFirst = mine.Claim > theirs.Claim;
        if (mine.Claim == theirs.Claim)
        {
            isFirst = mine.KeepsSchedule && theirs.KeepsSchedule
                ? FirstTurn.IsOf(own, peer, state)
                : FirstTurn.IsOf(own, peer, settings.Values.Quorum);
        }

        // The first node can't use its turn before the grace of a peer that restarts is over.
        MembershipTiming timing = settings.Timing;
        TimeSpan grace =
            (isFirst ? peer : own) is { IsRestarting: true } second ? timing.LeaseBound + second.RestartGrace : default;
        TimeSpan tolerated = grace > Tolerated(timing) ? grace : Tolerated(timing);
        TurnSchedule wanted = new(isFirst, tolerated, mine.Length, theirs.Length, timing.ClockRateBound);
        if (wanted.IsValid && With(peer.Id).Answer(request, wanted, BusyUntil(peer.Id), now) is { } offer)
        {
            messages.Add(offer);
        }
    }

    public void Receive(TurnOffer offer, MonotonicTime now, List<PeerMessage> messages)
    {
        if (!offer.Schedule.IsValid || !_neighbours.TryGetValue(offer.From, out Neighbour? neighbour)
            || state.FindNode(offer.From) is not { } peer)
        {
            return;
        }

        bool followsSilence = now > neighbour.Agreement.AgreedAt + settings.Timing.Lease;
        bool isRepetition = neighbour.HasAskedAtOnce;
        if (!neighbour.Agreement.Consider(offer, BusyUntil(peer.Id), now))
        {
            return;
        }

        // Until the peer knows of a change, or of the end of a silence, it has only the time that is its own in both schedules.
        neighbour.AskAt = now + (settings.Timing.Lease / 4);
        neighbour.HasAskedAtOnce = followsSilence && !isRepetition;
        if (neighbour.HasAskedAtOnce || neighbour.Offered != (offer.Id.Nonce, offer.Schedule))
        {
            neighbour.Offered = (offer.Id.Nonce, offer.Schedule);
            Ask(peer, now, messages);
        }
    }

    private void Ask(NodeRecord peer, MonotonicTime now, List<PeerMessage> messages)
    {
        Neighbour neighbour = Of(peer.Id);
        (neighbour.AskAt, neighbour.Daemon) = (now + settings.Timing.LeaseBound, (peer.Incarnation, peer.Resumptions));
        messages.Add(neighbour.Agreement.Request(WishAgainst(peer, now), now));
    }

    private bool KnowsDeadlines => log.Status.IsInStep && state.AppliedIndex >= log.Status.CommitIndex;

    private bool MayAgree => options.FeatureLevel >= FeatureLevels.Rules && (_inheritedTarget.IsNone || KnowsDeadlines);

    private bool MayBecomePair(NodeRecord peer) =>
        MayAgree
        && log.Has(EngineCapabilities.TwoNode)
        && (AreKept || peer.FeatureLevel >= FeatureLevels.Rules)
        && (state.Nodes.Count <= MaxNodesThatAllAgree
            || (log.Configuration is { Voters.Length: <= 3 } few && (few.IsVoter(peer.Id) || few.IsVoter(options.Self))));

    private TurnWish WishAgainst(NodeRecord peer, MonotonicTime now) =>
        new(ClaimAgainst(peer, now), LengthAgainst(peer), AreKept);

    private TurnClaim ClaimAgainst(NodeRecord peer, MonotonicTime now)
    {
        if (now < BusyUntil(peer.Id))
        {
            return TurnClaim.HasOrder;
        }

        if (state.OpenOperation(peer.Id, peer.Incarnation) is { } operation)
        {
            return operation.Running?.Executor == options.Self ? TurnClaim.HasAttempt : TurnClaim.PeerIsWanted;
        }

        if (state.FindNode(options.Self) is { } own && FirstTurn.IsWorking(peer, state) && GivesWay(own, peer))
        {
            return TurnClaim.GivesWay;
        }

        return silence.IsFlapping ? TurnClaim.PeerFlaps : TurnClaim.None;
    }

    private bool GivesWay(NodeRecord own, NodeRecord peer)
    {
        bool givesWay = FirstTurn.Yields(own, peer, state) || own.IsMaintained || IsStopping || _isDiskHung;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.DrainedGoesFirst))
        {
            givesWay = false;
        }

        return givesWay;
    }

    /// <summary>A committed attempt may also use a level that only cuts the peer off.</summary>
    private TimeSpan LengthAgainst(NodeRecord peer)
    {
        IReadOnlyList<FenceLevel> all = levels.Of(peer.Id);
        bool isCommitted = state.OpenOperation(peer.Id, peer.Incarnation) is not null;
        return LengthAgainst(peer, isCommitted ? all : FailoverForecast.ForRace(state, all), state, settings.Values);
    }

    private Neighbour Of(NodeId peer)
    {
        if (!_neighbours.TryGetValue(peer, out Neighbour? neighbour))
        {
            neighbour = new Neighbour(new TurnAgreement(options.Self, peer, options.Nonce, options.ToleranceMutations));
            _neighbours.Add(peer, neighbour);
        }

        return neighbour;
    }

    private sealed class Neighbour(TurnAgreement agreement)
    {
        public TurnAgreement Agreement { get; } = agreement;

        public MonotonicTime AskAt { get; set; } = MonotonicTime.DistantPast;

        /// <summary>Whether the last offer has ended a silence. Declined offers must not follow without a pause.</summary>
        public bool HasAskedAtOnce { get; set; }

        /// <summary>Which of its daemons was asked last.</summary>
        public (Incarnation, uint Resumptions) Daemon { get; set; }

        public (ulong Nonce, TurnSchedule? Schedule) Offered { get; set; }

        /// <summary>When the orders against it end.</summary>
        public (MonotonicTime Earlier, MonotonicTime Newest) Orders { get; set; } =
            (MonotonicTime.DistantPast, MonotonicTime.DistantPast);
    }
}
