using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Measures the silences of the other of two nodes, which no leader can while they last. It keeps their debt by the rule of
/// <see cref="SilenceDebt"/>, and records each as a near miss once the two can commit again.
/// </summary>
internal sealed class PeerSilence(NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts)
{
    private Survived? _survived;
    private MonotonicTime? _recordAt;
    private Incarnation _incarnation;
    private (TimeSpan Sum, MonotonicTime LastAt) _stalls = (TimeSpan.Zero, MonotonicTime.DistantPast);

    /// <summary>When the peer was last heard, or the two became a pair.</summary>
    public MonotonicTime Since { get; private set; }

    /// <summary>For how long this process has not run since then.</summary>
    public TimeSpan Stalled { get; private set; }

    /// <summary>What is left of former silences, in tolerances.</summary>
    public double Debt { get; private set; }

    public bool IsFlapping
    {
        get
        {
            if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.TolerateFlapping))
            {
                return false;
            }

            return Debt >= SilenceDebt.Max;
        }
    }

    /// <summary>For how long after its lease the peer may stay silent. A stall of this process is added (L5).</summary>
    public TimeSpan AllowedBeyondLease(NodeRecord peer)
    {
        MembershipTiming timing = settings.Timing;
        TimeSpan tolerated = PairTurns.Tolerated(timing) - timing.LeaseBound;
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.RushSilentPeer))
        {
            tolerated = TimeSpan.Zero;
        }

        AllowanceKind kind = SilenceAllowance.Of(peer, state, timing.Tolerance).Kind;
        if (Mutants.IsOn(state.RestartMutations, RestartMutations.IgnoreGrace) && kind == AllowanceKind.Restart)
        {
            kind = AllowanceKind.Tolerance;
        }

        TimeSpan stalled = Stalled;
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.BlamePeerForOwnStall))
        {
            stalled = TimeSpan.Zero;
        }

        return stalled + kind switch
        {
            AllowanceKind.Restart => peer.RestartGrace > tolerated ? peer.RestartGrace : tolerated,
            AllowanceKind.Fence => TimeSpan.Zero,
            _ => IsFlapping || peer.State != NodeLifeState.Up ? TimeSpan.Zero : tolerated,
        };
    }

    /// <summary>This process has not run for <paramref name="gap"/>.</summary>
    public void Stall(TimeSpan gap, MonotonicTime agreedAt, MonotonicTime now) =>
        (Stalled, _stalls) = (Stalled + gap, (StalledSince(agreedAt) + gap, now));

    /// <summary>For how long this process has not run since the two last agreed on their turns.</summary>
    public TimeSpan StalledSince(MonotonicTime agreedAt) => _stalls.LastAt > agreedAt ? _stalls.Sum : TimeSpan.Zero;

    /// <summary>This node has another peer, or none.</summary>
    public void Reset(MonotonicTime now) => (Since, Stalled, Debt, _survived) = (now, TimeSpan.Zero, 0, null);

    /// <summary>The peer was heard.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="wasWatched">False for the first message since this process started.</param>
    /// <param name="now">The time.</param>
    public void End(NodeRecord peer, bool wasWatched, MonotonicTime now)
    {
        MembershipTiming timing = settings.Timing;
        (TimeSpan length, TimeSpan counted) = (now - Since, now - Since - Stalled);
        (Since, Stalled) = (now, TimeSpan.Zero);
        if (timing.Tolerance <= TimeSpan.Zero || !wasWatched || peer.Incarnation != _incarnation)
        {
            (Debt, _incarnation) = (0, peer.Incarnation);
            return;
        }

        bool isOwed = SilenceDebt.IsOwed(counted, SilenceAllowance.Of(peer, state, timing.Tolerance).Kind, timing);
        Debt = ReleasedTurns.Wrap(SilenceDebt.After(Debt, counted, isOwed, timing.Tolerance));
        if (length > timing.LeaseBound && !peer.IsRestarting && !(_survived?.Length > length)
            && (counted > length / 2 ? peer : state.FindNode(self)) is { } silent)
        {
            (_survived, _recordAt) = (new Survived(silent.Id, silent.Incarnation, silent.Resumptions, length), null);
        }
    }

    /// <summary>
    /// Both have seen the silence. The leader records it, since the peer reports the cause with its next request for a lease.
    /// A crash is recorded by the node that kept running.
    /// </summary>
    public void Record(bool hasQuorum, MonotonicTime now, Func<Command, ulong> submit)
    {
        if (_survived is not { } survived)
        {
            return;
        }

        survived.Cause = survived.Node == self ? SilenceCause.Pause
            : survived.Cause == SilenceCause.Unknown ? contacts.Of(survived.Node).Cause
            : survived.Cause;
        _recordAt ??= hasQuorum ? now + (settings.Timing.Lease / 2) : null;
        if (!hasQuorum || now < _recordAt)
        {
            return;
        }

        _survived = null;
        if (state.FeatureLevel >= FeatureLevels.Tolerance
            && state.FindNode(survived.Node) is { IsHeard: true } node
            && node.Incarnation == survived.Incarnation
            && (log.Status.IsLeader || node.Resumptions != survived.Resumptions))
        {
            long silentMs = (long)survived.Length.TotalMilliseconds;
            NearMiss miss = new()
            {
                SilentMs = silentMs,
                AllowedMs = node.IsSpared ? 0 : Math.Max((long)settings.Timing.Tolerance.TotalMilliseconds, silentMs),
                Cause = node.Resumptions != survived.Resumptions ? SilenceCause.Crash : survived.Cause,
            };
            NodeReturn back = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, NearMiss = miss };
            submit(new Command { NodeReturn = back });
        }
    }

    private sealed record Survived(NodeId Node, Incarnation Incarnation, uint Resumptions, TimeSpan Length)
    {
        public SilenceCause Cause { get; set; }
    }
}
