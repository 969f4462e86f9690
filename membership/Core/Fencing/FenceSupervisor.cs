using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's care for open fence operations: names an executor for each attempt, replaces one that is lost, and tries again after a failure,
/// level by level, with growing pauses. An attempt is committed before its agent is called (S4).
/// </summary>
internal sealed class FenceSupervisor(
    NodeId self,
    MembershipOptions options,
    SettingsInForce settings,
    ClusterState state,
    DutyLog log,
    LeaseGrantor grantor,
    Assembly assembly,
    TwoNodeStandoff standoff,
    AttemptPlanner planner,
    QuorumGuard guard,
    KubeletWatch kubelets,
    LateUnfencing lateUnfencing,
    WorkloadSteward workloads,
    LateSwitchOffs lateSwitchOffs) : IDuty
{
    private static readonly TimeSpan s_reportGrace = TimeSpan.FromSeconds(2);
    private readonly SortedDictionary<ulong, FenceCare> _cares = [];
    private readonly SortedSet<NodeId> _postponed = [];
    private readonly Abdication _abdication = new(self, settings, state, log, standoff);
    private readonly OwnSwitchOff _ownSwitchOff = new(self, planner);
    private FenceGovernor? _governor;

    /// <summary>Takes orders before they are committed: only for the mistake that does so.</summary>
    public List<FenceOrder>? Ahead { get; set; }

    private FenceGovernor Governor => _governor ??= new(options, settings, state, log, guard, standoff, kubelets);

    void IDuty.TenureBegan()
    {
        _cares.Clear();
        _postponed.Clear();
        Governor.Reset();
        _abdication.Reset();
    }

    /// <summary>Whether switching a node off is put off because the majority needs it.</summary>
    public bool IsPostponed(NodeId target) => _postponed.Contains(target);

    /// <summary>Whether this leader may give up leading because its own node is to be fenced: another is there that is not to be fenced too.</summary>
    public bool HasSuccessor(MonotonicTime now) => _abdication.HasSuccessor(now);

    bool IDuty.IsIdle => state.OpenOperations.Count == 0;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (!grantor.MayGrant(now))
        {
            return;
        }

        // What is at work is noted for all of them before anything new begins.
        _postponed.Clear();
        foreach (FenceOperation operation in state.OpenOperations)
        {
            Observe(operation, now);
            _ownSwitchOff.Observe(operation, now);
        }

        foreach (NodeId target in lateSwitchOffs.Targets(now))
        {
            guard.MarkAtWork(target, now);
        }

        if (standoff.MayStillBeStopped(now) is { IsNone: false } peer)
        {
            guard.MarkAtWork(peer, now);
        }

        Governor.Tick(now);
        bool mayFence = grantor.MayFence(now);
        foreach (FenceOperation operation in state.OpenOperations)
        {
            // While nodes are missing from an assembly only an operator starts fencing: see Assembly.
            if ((mayFence || operation.IsAskedFor || assembly.MayHaveSwitchedOff(operation, now)) && !standoff.Owns(operation))
            {
                Consider(operation, now, host.Incarnation);
            }
        }
    }

    private void Observe(FenceOperation operation, MonotonicTime now)
    {
        NodeRecord target = state.FindNode(operation.Node)!;
        bool letsIn = operation.Kind == FenceKind.On;
        int levels = planner.LevelsFor(operation).Count;
        if ((target.State == NodeLifeState.Up && !letsIn) || (levels == 0 && operation.Running is null))
        {
            return;
        }

        if (!_cares.TryGetValue(operation.Id.Value, out FenceCare? care))
        {
            care = new FenceCare(log) { NextAt = now };
            _cares.Add(operation.Id.Value, care);
        }

        if (!letsIn)
        {
            kubelets.Ask(target, now);
        }

        Observe(operation, care, Math.Max(levels, 1), now);
        if (operation.Phase == FencePhase.SeekingEvidence && IsAtWork(operation, care, now))
        {
            guard.MarkAtWork(target.Id, now);
        }
    }

    private bool IsAtWork(FenceOperation operation, FenceCare care, MonotonicTime now)
    {
        if (operation.Running is { } running)
        {
            // An executor that left, or is believed dead, may have an agent that acts until its time is over.
            return !IsOverdue(running, care, now) || !care.Proposal.IsDue(now);
        }

        return !care.Proposal.IsDue(now) && operation.Hold == HoldCause.None;
    }

    private void Consider(FenceOperation operation, MonotonicTime now, Incarnation ownLife)
    {
        bool letsIn = operation.Kind == FenceKind.On;
        if ((state.FindNode(operation.Node)!.State == NodeLifeState.Up && !letsIn) || !_cares.TryGetValue(operation.Id.Value, out FenceCare? care))
        {
            return;
        }

        bool lost = operation.Running is { } running && IsLost(running, care, now);
        if ((operation.Running is not null && !lost) || now < care.NextAt || !care.Proposal.IsDue(now))
        {
            return;
        }

        IReadOnlyList<FenceLevel> levels = planner.LevelsFor(operation);
        if (operation.IsCancelled)
        {
            EndLost(operation, care, now);
        }
        else if (lost && (levels.Count == 0 || operation.Hold != HoldCause.None || (letsIn && state.IsOvertaken(operation))))
        {
            EndLost(operation, care, now);
        }
        else if (levels.Count > 0 && !(letsIn && state.IsOvertaken(operation)))
        {
            Start(operation, levels, care, now, ownLife);
        }
    }

    /// <summary>Notes when attempts begin and end, as this leader sees it, and sets the pause after a failure.</summary>
    private void Observe(FenceOperation operation, FenceCare care, int levels, MonotonicTime now)
    {
        uint begun = (uint)operation.Attempts.Count;
        if (begun != care.Begun)
        {
            care.Begun = begun;
            care.BegunAt = now;
            care.Proposal.Reset();
        }

        if (operation.Running is null && begun != care.Ended)
        {
            care.Ended = begun;
            FenceAttempt last = operation.Attempts[^1];
            int fruitless = AttemptPlanner.FruitlessInARow(operation);
            care.NextAt = fruitless == 0 || last.Failure == AttemptFailures.Unreported ? now : now + Pause(fruitless, levels, last.Action);
        }
    }

    private TimeSpan Pause(int failures, int levels, AttemptAction action)
    {
        if (failures % levels != 0)
        {
            // The next level is tried at once; the pause is between rounds.
            return TimeSpan.Zero;
        }

        // The few attempts to switch a node on must outlast a restart of its device.
        int doublings = Math.Min((failures / levels) - 1, 20) * (action == AttemptAction.SwitchOn ? 2 : 1);
        double pause = settings.Fencing.RetryMin.TotalSeconds * Math.Pow(2, doublings);
        return TimeSpan.FromSeconds(Math.Min(pause, settings.Fencing.RetryMax.TotalSeconds));
    }

    private bool IsLost(FenceAttempt running, FenceCare care, MonotonicTime now)
    {
        NodeRecord? executor = state.FindNode(running.Executor);
        bool gone = running.ExecutorIncarnation == Incarnation.None
            ? running.Executor == self && running.ExecutorNonce != options.Nonce
            : executor?.State != NodeLifeState.Up || executor.Incarnation != running.ExecutorIncarnation;
        return gone || IsOverdue(running, care, now);
    }

    private bool IsOverdue(FenceAttempt running, FenceCare care, MonotonicTime now) => now > care.BegunAt + planner.SpanOf(running) + ReportGrace;

    /// <summary>The executor may listen to the target for two leases before it reports.</summary>
    private TimeSpan ReportGrace => 3 * settings.Timing.Lease > s_reportGrace ? 3 * settings.Timing.Lease : s_reportGrace;

    /// <summary>Whether something may still let the target in: a cut now would prove nothing.</summary>
    private bool MayStillBeLetIn(FenceOperation operation, MonotonicTime now) =>
        state.OpenUnfencing(operation.Node) is not null || lateUnfencing.MayStillLetIn(operation.Node, now);

    private void Start(
        FenceOperation operation, IReadOnlyList<FenceLevel> levels, FenceCare care, MonotonicTime now, Incarnation ownLife)
    {
        // A target that answers was not switched off, and a level that has yet to be tried may give evidence.
        MonotonicTime heard = MonotonicTime.Max(log.HeardAt(operation.Node), log.Status.LeaderSince);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.LeaveDrilledOff))
        {
            heard = now;
        }

        if (DrillUndo.LevelOf(operation) is { } drilled
            && operation.Node != self
            && now >= heard + settings.Timing.Lease
            && levels.All(level => operation.Attempts.Any(each => each.Level == level.Number))
            && planner.Next(operation, [drilled], now, ownLife, undoes: true) is { } undo)
        {
            care.Proposal.Propose(new Command { RequiredLevel = FeatureLevels.Gate, FenceAttemptStart = undo }, now);
            return;
        }

        bool on = operation.Phase == FencePhase.SwitchingOn;
        if (on && operation.Kind == FenceKind.Reboot && workloads.KeepsOff(operation.Node, now))
        {
            return;
        }

        if (!on && MayStillBeLetIn(operation, now))
        {
            if (operation.Node == self)
            {
                standoff.HandOver(now);
            }

            return;
        }

        if (!on && Governor.AwaitsKubelet(operation))
        {
            return;
        }

        if (planner.Next(operation, levels, now, ownLife) is not { } start)
        {
            EndLost(operation, care, now);
            if (!on && operation.Node == self && !Governor.WaitsUnderAnybody(operation))
            {
                _abdication.Tick(now);
            }

            return;
        }

        bool canGoOnAlone = !on && standoff.CanGoOnWithout(operation.Node, ownLife) && !_ownSwitchOff.Delays(operation, now);
        if (!on && !Governor.Allows(operation, canGoOnAlone, now))
        {
            if (Governor.HoldsBack(operation))
            {
                EndLost(operation, care, now);
            }

            if (Governor.NeedsMajority(operation))
            {
                _postponed.Add(operation.Node);
                if (operation.Node == self)
                {
                    standoff.HandOver(now);
                }
            }

            return;
        }

        if (!on)
        {
            guard.MarkAtWork(operation.Node, now);
        }

        start.TargetIsSilent = !on && operation.Node != self && now >= heard + (settings.Timing.Lease / 2);
        care.Proposal.Propose(new Command { FenceAttemptStart = start }, now);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ActBeforeCommit) && start.Executor == self.Value)
        {
            Ahead?.Add(AttemptOrders.OrderOf(operation, start, settings.Fencing.AttemptDeadline));
        }
    }

    /// <summary>Ends an attempt that was lost and has none to take its place now: why nobody acts is noted only while nobody is at work.</summary>
    private void EndLost(FenceOperation operation, FenceCare care, MonotonicTime now)
    {
        if (operation.Running is not { } lost)
        {
            return;
        }

        var end = new FenceAttemptEnd
        {
            Operation = operation.Id.Value,
            Attempt = lost.Number,
            Failure = AttemptFailures.Unreported,
            Detail = "the executor was lost before it reported",
        };
        care.Proposal.Propose(new Command { FenceAttemptEnd = end }, now);
    }
}
