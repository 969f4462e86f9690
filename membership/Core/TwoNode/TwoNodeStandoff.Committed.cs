using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>
/// An attempt on the peer that both have committed, as for an operator's request. It keeps the schedule like any other. Its
/// success takes away the quorum that could record it, so this node continues alone on what it has observed.
/// </content>
internal sealed partial class TwoNodeStandoff
{
    private (OperationId Operation, uint Attempt) _notedFor;
    private (FenceOrder Order, Incarnation Life, MonotonicTime ReportBy)? _committed;

    // Void as soon as the peer is heard.
    private (Incarnation Life, FenceLevel Level, TimeSpan Deadline, AttemptOutcome Outcome)? _observed;

    /// <summary>Whether the order of a committed attempt may be given now. If so, it counts as given.</summary>
    public bool TryGive(FenceOrder order, MonotonicTime now)
    {
        if (order.Action != AttemptAction.SwitchOff || state.FindNode(Other()) is not { } peer || peer.Name != order.Target)
        {
            return true;
        }

        if (turns.AreKept)
        {
            if (turns.NextStart(peer, now, order.Deadline) > now)
            {
                return false;
            }

            // A next daemon learns from the intent on disk that an order may be under way.
            if (_phase == Phase.Watching && _notedFor != (order.Operation, order.Attempt))
            {
                (_notedFor, _intent) = ((order.Operation, order.Attempt), new Standoff(peer.Id, ++_number));
                pair.NoteStandoff(_intent, now);
            }

            if (log.Status.DurableStandoff.IsNone)
            {
                return false;
            }
        }

        turns.Ordered(peer.Id, now + order.Deadline);
        _committed = (order, peer.Incarnation, now + order.Deadline + s_reportGrace + (2 * settings.Timing.Lease));
        return true;
    }

    /// <summary>Whether an agent goes on without a lease: no other node could take its attempt over.</summary>
    public bool Continues(OperationId operation, uint attempt, Incarnation ownLife) =>
        _committed?.Order is { } order && (order.Operation, order.Attempt) == (operation, attempt)
        && Other() is { IsNone: false } peer && HasSay(peer) && MayAct(peer, ownLife);

    /// <summary>What came of a committed attempt.</summary>
    public void Finished(OperationId operation, uint attempt, AttemptOutcome outcome)
    {
        if (_committed is not var (order, life, _) || (order.Operation, order.Attempt) != (operation, attempt))
        {
            return;
        }

        _committed = null;
        if (ProvesStopped(outcome))
        {
            _observed = (life, new FenceLevel(order.Level, order.Devices), order.Deadline, outcome);
            turns.Succeeded(_partner);
        }
    }

    private bool HasCommittedAttempt => state.FindNode(_partner) is { } peer
        && state.OpenOperation(peer.Id, peer.Incarnation)?.Running?.Executor == options.Self;

    private bool AwaitsReport(MonotonicTime now) => now < _committed?.ReportBy && HasCommittedAttempt;

    private bool HasObservedStop(NodeRecord peer) => _observed?.Life == peer.Incarnation;

    /// <summary>The intent is on disk, and the peer has not been heard since it was observed to be stopped.</summary>
    private void TakeObserved()
    {
        (_, _level, _deadline, _outcome) = _observed!.Value;
        (_phase, _observed) = (Phase.Proven, null);
    }
}
