using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The fence attempts that name this process: each is ordered once, as soon as the cluster is known to count on this process now. A node that was cut
/// off or stalled reads of its attempt late: another may have carried it out since, and the target, back in a new life, must not be switched off for
/// what the former one did (L3).
/// </summary>
/// <remarks>
/// The delay that an attempt was given passes here, so that one that is over by then is never begun. And for the same reason an agent goes on only as long as its node's lease: from then on the node may be
/// declared down, somebody else may do the work, and the target come back (S2).
/// </remarks>
internal sealed class AttemptOrders(
    MembershipOptions options, SettingsInForce settings, ClusterState state, LeaseGrantor grantor, LeaseHolder holder,
    AttemptPlanner planner, TwoNodeStandoff standoff) : IDuty
{
    /// <summary>How long an agent that was told to stop may take to: what it had sent by then has arrived.</summary>
    private static readonly TimeSpan s_agentStops = TimeSpan.FromSeconds(1);

    private readonly List<(OperationId Operation, uint Attempt, MonotonicTime From)> _waiting = [];
    private readonly List<Ordered> _ordered = [];

    /// <summary>An attempt was committed.</summary>
    /// <param name="operation">Its operation.</param>
    /// <param name="attempt">Its number in it.</param>
    /// <param name="ownLife">This process's life as a member.</param>
    /// <param name="now">The time.</param>
    public void Committed(OperationId operation, uint attempt, Incarnation ownLife, MonotonicTime now)
    {
        if (Running(operation, attempt, ownLife) is { } running)
        {
            uint delayMs = running.DelayMs;
            if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipDelay))
            {
                delayMs = 0;
            }

            _waiting.Add((operation, attempt, now + TimeSpan.FromMilliseconds(delayMs)));
        }
    }

    /// <summary>
    /// The state was replaced by a later one: attempts that name this process may have been committed among what was left out, and ordered ones may be over.
    /// </summary>
    public void Restored(Incarnation ownLife, MonotonicTime now, List<(OperationId Operation, uint Attempt)> cancels)
    {
        foreach (Ordered order in _ordered)
        {
            if (Running(order.Operation, order.Attempt, ownLife) is null)
            {
                cancels.Add((order.Operation, order.Attempt));
            }
        }

        foreach (FenceOperation operation in state.OpenOperations)
        {
            if (operation.Running is { } running
                && !_ordered.Exists(each => each.Operation == operation.Id && each.Attempt == running.Number)
                && !_waiting.Exists(each => each.Operation == operation.Id && each.Attempt == running.Number))
            {
                Committed(operation.Id, running.Number, ownLife, now);
            }
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        Incarnation ownLife = host.Incarnation;
        if (_ordered.Count + _waiting.Count == 0)
        {
            return;
        }

        _ordered.RemoveAll(each => Running(each.Operation, each.Attempt, ownLife) is null);
        foreach (Ordered order in _ordered)
        {
            GiveUpWithoutLease(
                order, Running(order.Operation, order.Attempt, ownLife)!, now, host.Effects.FenceCancels, host.Submit);
        }

        for (int i = _waiting.Count - 1; i >= 0; i--)
        {
            (OperationId id, uint number, MonotonicTime from) = _waiting[i];
            FenceAttempt? attempt = Running(id, number, ownLife);
            if (attempt is null)
            {
                _waiting.RemoveAt(i);
            }
            else if (now >= from && IsCountedOn(attempt, now))
            {
                FenceOperation operation = state.FindOperation(id)!;
                FenceOrder given = new(id, number, operation.NodeName, attempt.Level, attempt.Action, planner.ActionOf(attempt))
                {
                    Devices = attempt.Devices,
                    Guard = GuardOf(operation),
                    Sign = StopSigns.For(operation, state) is { } sign && sign.Level == attempt.Level ? sign : null,
                };
                if (standoff.TryGive(given, now))
                {
                    _waiting.RemoveAt(i);
                    _ordered.Add(new Ordered(id, number));
                    host.Order(given, now);
                }
            }
        }
    }

    /// <summary>An order that nothing committed stands behind: only for the mistake that gives it.</summary>
    public static FenceOrder OrderOf(FenceOperation operation, FenceAttemptStart start, TimeSpan deadline) =>
        new(operation.Id, start.Attempt, operation.NodeName, start.Level, start.Action, deadline) { Devices = [.. start.Devices] };

    private TargetGuard? GuardOf(FenceOperation operation)
    {
        if (state.FindNode(operation.Node) is not { } node || node.Incarnation != operation.Incarnation)
        {
            return null;
        }

        // A lease that was granted while leases were longer counts with the length that it had.
        TimeSpan bound = settings.Timing.LeaseBound > state.LongestLeaseBound ? settings.Timing.LeaseBound : state.LongestLeaseBound;
        return new TargetGuard(node.Incarnation, node.SelfFencing, bound, settings.Timing.ClockRateBound)
        {
            LeaseExpiredFor = node.LeaseExpiredFor,
        };
    }

    /// <summary>Whether the cluster counts on this process to carry out an attempt now.</summary>
    private bool IsCountedOn(FenceAttempt attempt, MonotonicTime now) =>
        grantor.MayGrant(now) || (attempt.ExecutorIncarnation != Incarnation.None && now < holder.Deadline);

    /// <summary>
    /// The agent is stopped at once. What became of the attempt is reported as unknown when it has stopped, in case the lease comes back and nobody has taken over. A leader that is no member has no lease: nobody
    /// takes over from it, and its target may not join, before its agent's time is over.
    /// </summary>
    private void GiveUpWithoutLease(Ordered order, FenceAttempt attempt, MonotonicTime now, List<(OperationId Operation, uint Attempt)> cancels, Func<Command, ulong> submit)
    {
        bool isOver = attempt.ExecutorIncarnation != Incarnation.None && !IsCountedOn(attempt, now)
            && !standoff.Continues(order.Operation, order.Attempt, attempt.ExecutorIncarnation);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ActWithoutLease))
        {
            isOver = false;
        }

        if (order.ReportAt is null && isOver)
        {
            order.ReportAt = now + s_agentStops;
            cancels.Add((order.Operation, order.Attempt));
        }

        if (order.ReportAt <= now)
        {
            order.ReportAt = MonotonicTime.DistantFuture;
            submit(new Command
            {
                FenceAttemptEnd = new FenceAttemptEnd
                {
                    Operation = order.Operation.Value,
                    Attempt = order.Attempt,
                    Failure = AttemptFailures.Unreported,
                    Detail = "the executor's lease ended before the attempt did",
                },
            });
        }
    }

    /// <summary>The attempt, if it is under way and this process's to carry out.</summary>
    private FenceAttempt? Running(OperationId operation, uint attempt, Incarnation ownLife)
    {
        FenceAttempt? running = state.FindOperation(operation)?.Running;
        if (running is null || running.Number != attempt || running.Executor != options.Self)
        {
            return null;
        }

        // An attempt that names a former life of this node, or a former process of it, was somebody else's: that process is gone.
        bool mine = running.ExecutorIncarnation == Incarnation.None
            ? running.ExecutorNonce == options.Nonce
            : running.ExecutorIncarnation == ownLife;
        return mine ? running : null;
    }

    private sealed class Ordered(OperationId operation, uint attempt)
    {
        public OperationId Operation { get; } = operation;

        public uint Attempt { get; } = attempt;

        /// <summary>When it is to be reported as unknown; null while its agent may go on.</summary>
        public MonotonicTime? ReportAt { get; set; }
    }
}
