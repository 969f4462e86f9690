using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Stands between this node's fence agents and the ledger (S9). An outcome counts as evidence only if each device that read a
/// state has earned it, and if the target does not answer afterwards.
/// </summary>
/// <param name="state">The replicated state.</param>
/// <param name="settings">The settings in force.</param>
/// <param name="witness">What the devices have shown.</param>
/// <param name="listener">Hears targets.</param>
/// <param name="mutations">Mistakes for the simulator.</param>
/// <param name="report">Takes each judged outcome, with what it showed about its devices.</param>
internal sealed class EvidenceJudge(
    ClusterState state,
    SettingsInForce settings,
    DeviceWitness witness,
    Listener listener,
    MembershipMutations mutations,
    Action<OperationId, uint, AttemptOutcome, List<DeviceNote>, MonotonicTime> report) : IDuty
{
    private readonly List<Attempt> _attempts = [];
    private readonly SortedSet<(ulong Operation, uint Attempt)> _ofSilentTargets = [];

    // By node, the incarnation for which an order of this process was called back, so that its agent was killed.
    private readonly SortedDictionary<NodeId, Incarnation> _interrupted = [];

    /// <summary>An attempt was committed.</summary>
    public void Committed(FenceAttemptStart start)
    {
        _ofSilentTargets.RemoveWhere(each => !IsRunning(new OperationId(each.Operation), each.Attempt));
        if (start.TargetIsSilent)
        {
            _ofSilentTargets.Add((start.Operation, start.Attempt));
        }
    }

    /// <summary>An order goes to the agents.</summary>
    public void Ordered(FenceOrder order, MonotonicTime now)
    {
        if (order.Action != AttemptAction.SwitchOff || state.FindNode(order.Target) is not { } node)
        {
            return;
        }

        foreach (Attempt former in _attempts.FindAll(each => each.Target == node.Id && each.Outcome is null))
        {
            // In two-node mode a committed attempt and this node's own can overlap. One that may still count must still be
            // judged.
            _interrupted[former.Target] = former.Incarnation;
            if (former.Order.Operation == default && order.Operation == default)
            {
                _attempts.Remove(former);
            }
        }

        _attempts.Add(new Attempt(order, node.Id, node.Incarnation, now));
    }

    /// <summary>Why a device's "off" would be no evidence in an attempt; null if it would be.</summary>
    public Distrust? Judge(FenceOrder order, DeviceUse use)
    {
        if (state.FindNode(order.Target) is not { } node)
        {
            return Distrust.Unseen(order.Target);
        }

        Distrust? distrust = witness.Judge(node, use.Key);
        if (use.WasSeenOn)
        {
            return distrust is { EndsWhenSeenOn: true } ? null : distrust;
        }

        return distrust ?? (use.OffMustFinish && WasInterrupted(node, order.Level) ? Distrust.Unfinished(node.Name) : null);
    }

    /// <summary>The agents have finished an order.</summary>
    public void Finished(OperationId operation, uint number, AttemptOutcome outcome, MonotonicTime now)
    {
        Attempt? attempt = _attempts.Find(each => each.Order.Operation == operation && each.Order.Attempt == number);
        if (attempt is null)
        {
            // Switching on, or an attempt that is over: the ledger refuses a late outcome by itself.
            report(operation, number, outcome, [], now);
            return;
        }

        outcome = Earned(attempt.Order, outcome);
        bool claimsStopped = outcome is { Succeeded: true, Evidence: Evidence.ObservedOff or Evidence.SelfFenced };
        if (claimsStopped && MustListen(attempt))
        {
            attempt.Outcome = outcome;
            attempt.FinishedAt = now;
            return;
        }

        if (outcome.Uses.Count == 0 && AttemptFailures.IsInDoubt(outcome.Failure))
        {
            _interrupted[attempt.Target] = attempt.Incarnation;
        }

        IEnumerable<DeviceUse> unfinished = outcome.Uses.Where(use => use.IsOffUnfinished);
        if (Mutants.IsOn(mutations, MembershipMutations.ForgetUnfinishedOff))
        {
            unfinished = [];
        }

        End(attempt, outcome, unfinished, DeviceStanding.StandingOffUnfinished, now);
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        for (int i = _attempts.Count - 1; i >= 0; i--)
        {
            Attempt attempt = _attempts[i];
            if (attempt.Order.Operation == default)
            {
                // One of two nodes listens to the other itself.
                continue;
            }

            if (!IsRunning(attempt.Order.Operation, attempt.Order.Attempt))
            {
                Drop(attempt);
            }
            else if (attempt.Outcome is { } wrong
                && listener.RanAfter(attempt.Target, attempt.FinishedAt + settings.Timing.Lease))
            {
                string remedy = wrong.Evidence == Evidence.SelfFenced
                    ? "Its watchdog has not reset it: stop the machine by other means, then test the watchdog."
                    : $"Another machine may have been switched off: check the address and plug of {wrong.Device}.";
                string detail = $"{attempt.Order.Target} still answers after it was reported as stopped. {remedy} {wrong.Detail}";
                IEnumerable<DeviceUse> blamed = wrong.Evidence == Evidence.ObservedOff ? wrong.Uses : [];
                AttemptOutcome failed = Failed(wrong, AttemptFailures.OffWhileRunning, detail);
                End(attempt, failed, blamed, DeviceStanding.StandingDisproved, now);
            }
            else if (attempt.Outcome is { } right && listener.IsSilent(attempt.Target, attempt.FinishedAt, now))
            {
                End(attempt, right, [], default, now);
            }
            else
            {
                listener.Ask(attempt.Target, now, host.Effects.Messages);
            }
        }
    }

    private static AttemptOutcome Failed(AttemptOutcome outcome, string failure, string detail) =>
        outcome with { Succeeded = false, Evidence = Evidence.None, Failure = failure, Detail = detail };

    /// <summary>Self-fencing rests on time, so it needs no device to have earned anything.</summary>
    private AttemptOutcome Earned(FenceOrder order, AttemptOutcome outcome)
    {
        if (outcome is { Succeeded: true, Evidence: Evidence.ObservedOff or Evidence.FabricCut })
        {
            foreach (DeviceUse use in outcome.Uses)
            {
                if (Judge(order, use) is { } distrust)
                {
                    return Failed(outcome, distrust.Failure, $"{use.Key.Name}: {distrust.Detail}");
                }
            }
        }

        return outcome;
    }

    /// <summary>
    /// A target that was silent before and during the attempt costs no wait, so a failover is as quick as its device.
    /// </summary>
    private bool MustListen(Attempt attempt)
    {
        bool mustListen = attempt.Order.Operation != default
            && (!_ofSilentTargets.Contains((attempt.Order.Operation.Value, attempt.Order.Attempt))
                || listener.RanAfter(attempt.Target, attempt.OrderedAt));
        if (Mutants.IsOn(mutations, MembershipMutations.IgnoreHeardAfterOff))
        {
            mustListen = false;
        }

        return mustListen;
    }

    /// <summary>Whether an earlier off at this level may have been cut short without a note about its devices.</summary>
    private bool WasInterrupted(NodeRecord node, int level)
    {
        if (Mutants.IsOn(mutations, MembershipMutations.ForgetUnfinishedOff))
        {
            return false;
        }

        bool hasNotes = state.FeatureLevel >= FeatureLevels.EarnedEvidence;
        return (_interrupted.TryGetValue(node.Id, out Incarnation incarnation) && incarnation == node.Incarnation)
            || (state.OpenOperation(node.Id, node.Incarnation)?.Attempts ?? []).Any(earlier =>
                earlier is { Ended: true, Succeeded: false, Action: AttemptAction.SwitchOff }
                && earlier.Level == level
                && (!hasNotes || earlier.Device.Length == 0));
    }

    private bool IsRunning(OperationId operation, uint attempt) => state.FindOperation(operation)?.Running?.Number == attempt;

    private void Drop(Attempt attempt)
    {
        _attempts.Remove(attempt);
        if (attempt.Outcome is null)
        {
            _interrupted[attempt.Target] = attempt.Incarnation;
        }
    }

    private void End(
        Attempt attempt, AttemptOutcome outcome, IEnumerable<DeviceUse> blamed, DeviceStanding standing, MonotonicTime now)
    {
        _attempts.Remove(attempt);
        List<DeviceNote> notes = [];
        foreach (DeviceUse use in blamed)
        {
            // Later than every reading of this attempt, whichever is committed first.
            ReadingStart start = new(use.Key, attempt.Target, attempt.Incarnation, state.AppliedIndex.Next, MustBeOn: false);
            if (witness.Note(start, standing, hasLease: false) is { } note)
            {
                notes.Add(note);
            }
        }

        report(attempt.Order.Operation, attempt.Order.Attempt, outcome, notes, now);
    }

    private sealed record Attempt(FenceOrder Order, NodeId Target, Incarnation Incarnation, MonotonicTime OrderedAt)
    {
        /// <summary>What the agents reported, while the target is listened to.</summary>
        public AttemptOutcome? Outcome { get; set; }

        public MonotonicTime FinishedAt { get; set; }
    }
}
