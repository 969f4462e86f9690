using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Attempts to switch a node off that ended in doubt. The device may still act after the operation has closed and the node has
/// joined again, so a leader must not count on that node's vote when it has another one switched off.
/// </summary>
/// <remarks>
/// Every process keeps this record, because the leader can change during the wait. It counts from when it learns of the end.
/// A process that catches up, from the log or a snapshot, leaves out what its wall clock shows to be long over: otherwise each
/// start would delay fencing. No evidence depends on that clock.
/// </remarks>
internal sealed class LateSwitchOffs(ClusterState state, AttemptPlanner planner)
{
    private readonly SortedDictionary<NodeId, MonotonicTime> _until = [];

    /// <summary>The nodes that a device may still switch off.</summary>
    public IEnumerable<NodeId> Targets(MonotonicTime now) => _until.Where(each => now < each.Value).Select(each => each.Key);

    /// <summary>An entry was applied.</summary>
    /// <param name="events">The newest events.</param>
    /// <param name="first">Where those begin that it caused.</param>
    /// <param name="now">The time.</param>
    /// <param name="catchesUpAtUnixMs">The wall clock if the entry may be old; otherwise null.</param>
    public void Applied(List<ClusterEvent> events, int first, MonotonicTime now, long? catchesUpAtUnixMs)
    {
        for (int i = first; i < events.Count; i++)
        {
            if (events[i].FenceAttemptEnded is { } ended && state.FindOperation(new(ended.Operation)) is { } operation)
            {
                Note(operation, operation.Attempts[(int)ended.Attempt - 1], now, catchesUpAtUnixMs);
            }
        }
    }

    /// <summary>The state was replaced by a later one.</summary>
    public void Restored(MonotonicTime now, long wallClockMs)
    {
        foreach (FenceOperation operation in state.Operations)
        {
            foreach (FenceAttempt attempt in operation.Attempts)
            {
                Note(operation, attempt, now, wallClockMs);
            }
        }
    }

    private void Note(FenceOperation operation, FenceAttempt attempt, MonotonicTime now, long? catchesUpAtUnixMs)
    {
        TimeSpan action = planner.ActionOf(attempt);
        bool isOld = catchesUpAtUnixMs > attempt.StartedAtUnixMs + (planner.SpanOf(attempt) + action).TotalMilliseconds;
        if (attempt is { Action: AttemptAction.SwitchOff, Ended: true } && AttemptFailures.IsInDoubt(attempt.Failure) && !isOld)
        {
            _until[operation.Node] = MonotonicTime.Max(now + action, _until.GetValueOrDefault(operation.Node, now));
        }
    }
}
