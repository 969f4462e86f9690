using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Attempts to let a node in that have failed, or are over without anybody knowing what became of them. Their devices may do it yet, however many others have done it since: a node that is cut off meanwhile, and whose
/// locks are given away on the strength of that, would get its access back (S3). So no cut begins before the last of them has had all its time.
/// </summary>
/// <remarks>
/// Each process counts from when it learns that an attempt is over, whoever leads then: its agent was begun before that, or is stopped as soon as its node learns the same, or has lost its lease. A process that has just
/// started counts what it finds from its start.
/// </remarks>
internal sealed class LateUnfencing(ClusterState state, SettingsInForce settings, AttemptPlanner planner, MembershipMutations mutations)
{
    /// <summary>How much longer than its deadline an agent may take to end.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<NodeId, MonotonicTime> _until = [];

    // The newest attempt to switch each node on, and when this process learnt of it: one that is never reported does not say how long it took.
    private readonly SortedDictionary<NodeId, (ulong Operation, uint Attempt, MonotonicTime At)> _begun = [];

    /// <summary>Whether a node may yet be let in by an attempt that is over.</summary>
    public bool MayStillLetIn(NodeId node, MonotonicTime now) => now < _until.GetValueOrDefault(node, MonotonicTime.DistantPast);

    /// <summary>An entry was applied.</summary>
    /// <param name="events">The newest events.</param>
    /// <param name="first">Where those begin that it caused.</param>
    /// <param name="now">The time.</param>
    public void Applied(List<ClusterEvent> events, int first, MonotonicTime now)
    {
        for (int i = first; i < events.Count; i++)
        {
            if (events[i].FenceAttemptStarted is { Action: AttemptAction.SwitchOn } started)
            {
                _begun[new NodeId(started.Node)] = (started.Operation, started.Attempt, now);
            }
            else if (events[i].FenceAttemptEnded is { Action: AttemptAction.SwitchOn } ended && state.FindOperation(new OperationId(ended.Operation)) is { } operation)
            {
                Note(operation, operation.Attempts[(int)ended.Attempt - 1], now);
            }
        }
    }

    /// <summary>The state was replaced by a later one.</summary>
    public void Restored(MonotonicTime now)
    {
        foreach (FenceOperation operation in state.Operations)
        {
            foreach (FenceAttempt attempt in operation.Attempts)
            {
                Note(operation, attempt, now);
            }
        }
    }

    private double UsedMs(FenceOperation operation, FenceAttempt attempt, MonotonicTime now)
    {
        (ulong id, uint number, MonotonicTime at) = _begun.GetValueOrDefault(operation.Node);
        return attempt.TookMs == 0 && id == operation.Id.Value && number == attempt.Number ? (now - at).TotalMilliseconds / settings.Timing.ClockRateBound : attempt.TookMs;
    }

    private void Note(FenceOperation operation, FenceAttempt attempt, MonotonicTime now)
    {
        // No kind of failure says that the order was not taken: a connection may break, or a password be refused, when the agent looks what came of it.
        bool isInDoubt = attempt.Ended && (!attempt.Succeeded || StoredText.HasJoinedFirst(attempt));
        if (Mutants.IsOn(mutations, MembershipMutations.IgnoreLateUnfencing))
        {
            isInDoubt = false;
        }

        if (operation.Kind == FenceKind.On && isInDoubt)
        {
            // A device has the attempt's time and as much again. It is no quicker for an attempt that ended early, as when its executor died.
            TimeSpan action = planner.ActionOf(attempt);
            double unusedMs = Math.Clamp(
                planner.SpanOf(attempt).TotalMilliseconds - UsedMs(operation, attempt, now), 0, action.TotalMilliseconds);
            if (Mutants.IsOn(mutations, MembershipMutations.ShortenUnfencingWait))
            {
                unusedMs = 0;
            }

            // Its executor's clock may be the slower one.
            MonotonicTime until = now + (settings.Timing.ClockRateBound * (TimeSpan.FromMilliseconds(unusedMs) + action)) + s_grace;
            _until[operation.Node] = MonotonicTime.Max(until, _until.GetValueOrDefault(operation.Node, MonotonicTime.DistantPast));
        }
    }
}
