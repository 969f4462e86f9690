using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// How long one of two nodes waits, after its silent peer's lease is over, before it fences a peer that may run 0.9.0 or an
/// earlier release. Such a peer keeps no schedule, and counts on these rules. They keep only the first attempts apart.
/// </summary>
/// <remarks>
/// <para>Safety rests on evidence alone. The waits spare a peer within the tolerance (L5), and keep two nodes that lose each
/// other at the same moment from acting at the same moment. Let E be the part of the tolerance beyond the lease, and d the delay.
/// The favoured node waits E, and the other E + d. A node departs from that only so that the two stay about d apart:</para>
/// <para>1. <em>A change of the tolerance</em> is applied by the leader first. Until the peer has answered a later heartbeat, it
/// may go by any of the values. So that node adds 2 d to the longest, and comes last. It also rounds up to a multiple of 2 d: if
/// both are in doubt, the favoured one acts at an even multiple of d, and the other at an odd one.</para>
/// <para>2. <em>An announced restart</em> adds at least 2 d, since that peer may still be running and take its usual turn.</para>
/// <para>3. <em>A stall of its own</em> is added to the wait. More than d / 4 is rounded up to a multiple of 2 d.</para>
/// <para>4. <em>A peer that is to be fenced anyway</em> gets no tolerance, but may still grant one. The favoured node can always
/// skip E. The other skips it only if it then comes first by d.</para>
/// <para>5. <em>A flapping peer</em> is fenced without any wait, which its short silences would never outlast. A flapping link
/// gives both nodes about the same debt, so they take turns by its amount instead of by time.</para>
/// <para>6. <em>A drained node</em> that is favoured adds 2 d, so that the node with the work comes first. The peer's turn does
/// not move, since it may not know of the drain yet. The drained node takes no turn by rule 5. A daemon that waits to leave
/// does the same. If it is deaf, its peer counts only from the stop, so it treats the time before that by rule 3.</para>
/// <para>7. <em>A daemon that has yet to resume</em> can't tell when its peer began to count. It comes d after the latest turn
/// that the peer may have.</para>
/// </remarks>
internal sealed class ReleasedTurns(MembershipOptions options, SettingsInForce settings, ClusterState state, PeerSilence silence)
{
    // In tolerances of debt. One silence adds at most 1, so it skips neither a turn nor the gap after it.
    private const double FlappingTurn = 2;
    private const double FlappingRound = 2 * (FlappingTurn + 1);

    private TimeSpan _applied;

    // While the peer may not know of a change: the longest wait that it may go by, and when the last change was applied.
    private (TimeSpan Longest, MonotonicTime At)? _doubt;

    /// <summary>How long a leave waits if the stop has postponed this node's turn.</summary>
    public static TimeSpan LateLeaveWait => TimeSpan.FromSeconds(50);

    /// <summary>Whether either of the two may wait for more than the lease.</summary>
    public bool HasTolerance => _applied > TimeSpan.Zero || _doubt is not null;

    public bool IsResuming { get; set; }

    public MonotonicTime? StoppingSince { get; set; }

    private TimeSpan Delay => settings.Values.Quorum.TwoNodeDelay;

    private TimeSpan Missed =>
        StoppingSince is { } since ? Max(TimeSpan.Zero, since - silence.Since - settings.Timing.LeaseBound) : TimeSpan.Zero;

    /// <summary>After both nodes have had their turn at a flapping peer, the favoured one has the next.</summary>
    public static double Wrap(double debt) => debt < SilenceDebt.Max + FlappingRound ? debt : debt - FlappingRound;

    /// <param name="isLeader">Whether this node leads.</param>
    /// <param name="confirmedAt">The peer knows of all commits that this node knew of before this moment.</param>
    /// <param name="now">The time.</param>
    public void NoticeSettings(bool isLeader, MonotonicTime confirmedAt, MonotonicTime now)
    {
        TimeSpan wait = PairTurns.Tolerated(settings.Timing) - settings.Timing.LeaseBound;
        _doubt = confirmedAt > _doubt?.At ? null : _doubt;
        if (wait != _applied && (isLeader || _doubt is not null))
        {
            _doubt = (Max(_doubt?.Longest ?? _applied, wait), now);
        }

        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.AssumePeerAgrees))
        {
            _doubt = null;
        }

        _applied = wait;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.RushSilentPeer))
        {
            _applied = TimeSpan.Zero;
        }
    }

    /// <summary>By how much this node must act later than its peer.</summary>
    public TimeSpan TurnAgainst(NodeRecord peer) => IsFirst(peer) && !Yields(peer) ? TimeSpan.Zero : Delay;

    /// <summary>
    /// Whether this daemon stops unannounced, beside a peer that is to go on working. It does not postpone its turn beyond its
    /// own exit, because nothing would then fence a peer that hangs.
    /// </summary>
    public bool LeavesWorkTo(NodeRecord peer) =>
        StoppingSince is not null && state.FindNode(options.Self) is { Intent: NodeIntent.Serve }
        && FirstTurn.IsWorking(peer, state)
        && (Missed <= Delay / 4 || _applied + Turn(IsFirst(peer), yields: true) + RoundUp(Missed) - Missed < LateLeaveWait);

    /// <summary>For how long this node had missed its peer, and still sent to it, when it began to stop.</summary>
    public TimeSpan MissedBeforeStop(NodeRecord peer) => LeavesWorkTo(peer) ? Missed : TimeSpan.Zero;

    public TimeSpan WaitFor(NodeRecord peer)
    {
        bool isFirst = IsFirst(peer);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.NoTurns))
        {
            isFirst = true;
        }

        TimeSpan uncounted = silence.Stalled + MissedBeforeStop(peer);
        TimeSpan stalled = !HasTolerance ? TimeSpan.Zero : uncounted <= Delay / 4 ? uncounted : RoundUp(uncounted);
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.BlamePeerForOwnStall))
        {
            stalled = TimeSpan.Zero;
        }

        return stalled + WaitFor(peer, isFirst);
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private bool IsFirst(NodeRecord peer) =>
        state.FindNode(options.Self) is { } own && FirstTurn.IsOf(own, peer, settings.Values.Quorum);

    private bool Yields(NodeRecord peer) => state.FindNode(options.Self) is { } own && FirstTurn.Yields(own, peer, state);

    private TimeSpan WaitFor(NodeRecord peer, bool isFirst)
    {
        bool yields = Yields(peer) || StoppingSince is not null;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.DrainedGoesFirst))
        {
            yields = false;
        }

        TimeSpan turn = Turn(isFirst, yields);
        TimeSpan last = _doubt is { } doubt ? RoundUp(doubt.Longest + (2 * Delay)) : _applied + (2 * Delay);
        AllowanceKind allowance = SilenceAllowance.Of(peer, state, settings.Timing.Tolerance).Kind;
        bool isWanted = allowance == AllowanceKind.Fence;
        bool isRestarting = allowance == AllowanceKind.Restart;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.IgnoreGrace))
        {
            isRestarting = false;
        }

        if (IsResuming && state.FindNode(options.Self) is { } own)
        {
            TimeSpan peers = Turn(!isFirst, FirstTurn.Yields(peer, own, state));
            return Max(Max(own.RestartGrace, peer.RestartGrace), last) + peers + Delay;
        }

        if (isRestarting || _doubt is not null)
        {
            return (isRestarting ? Max(peer.RestartGrace, last) : last) + turn;
        }

        if (HasTolerance && silence.IsFlapping && !yields)
        {
            bool hasTurn = silence.Debt - SilenceDebt.Max - (isFirst ? 0 : FlappingRound / 2) is >= 0 and < FlappingTurn;
            return hasTurn ? TimeSpan.Zero : isFirst ? last : _applied + turn;
        }

        return (isWanted || peer.State != NodeLifeState.Up) && (isFirst || _applied >= 2 * Delay) ? turn : _applied + turn;
    }

    private TimeSpan Turn(bool isFirst, bool yields)
    {
        TimeSpan turn = !isFirst ? Delay : yields ? 2 * Delay : TimeSpan.Zero;

        // The peer of a deaf node begins to count a lease later, when that node falls silent.
        return yields && settings.Timing.LeaseBound > Delay / 2 ? turn + RoundUp(settings.Timing.LeaseBound) : turn;
    }

    private TimeSpan RoundUp(TimeSpan span) => Delay > TimeSpan.Zero ? Math.Ceiling(span / (2 * Delay)) * 2 * Delay : span;
}
