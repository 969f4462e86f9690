using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Attempts to switch a node off that ended in doubt. The device may still act after the operation has closed and the node has
/// joined again, so a leader must not count on that node's vote when it has another one switched off.
/// </summary>
/// <remarks>
/// Every process keeps this record, because the leader can change during the wait. It counts from when it learns of the end.
/// The wall clock only sorts out the attempts that were over before the process started: otherwise each replay of the log would
/// delay fencing. No evidence depends on it.
/// </remarks>
internal sealed class LateSwitchOffs(ClusterState state, AttemptPlanner planner, long startedAtUnixMs)
{
    private readonly SortedDictionary<NodeId, MonotonicTime> _until = [];

    /// <summary>The nodes that a device may still switch off.</summary>
    public IEnumerable<NodeId> Targets(MonotonicTime now) => _until.Where(each => now < each.Value).Select(each => each.Key);

    /// <summary>An entry was applied, and caused the events from <paramref name="first"/> on.</summary>
    public void Applied(List<ClusterEvent> events, int first, MonotonicTime now)
    {
        for (int i = first; i < events.Count; i++)
        {
            if (events[i].FenceAttemptEnded is { } ended && state.FindOperation(new OperationId(ended.Operation)) is { } operation)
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

    private void Note(FenceOperation operation, FenceAttempt attempt, MonotonicTime now)
    {
        TimeSpan action = planner.ActionOf(attempt);
        bool isOld = attempt.StartedAtUnixMs + (planner.SpanOf(attempt) + action).TotalMilliseconds < startedAtUnixMs;
        if (attempt is { Action: AttemptAction.SwitchOff, Ended: true } && AttemptFailures.IsInDoubt(attempt.Failure) && !isOld)
        {
            _until[operation.Node] = MonotonicTime.Max(now + action, _until.GetValueOrDefault(operation.Node, now));
        }
    }
}
