using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Recorded attempts to switch this node off. While one may still act, the node must not switch off the other of two: both
/// would be off, with no node to switch one on.
/// </summary>
/// <remarks>
/// Each attempt is waited out once, from when this process first sees it as leader. The wait outlasts the operation, and also a
/// tenure, because two nodes that are both to be fenced hand the leadership back and forth.
/// </remarks>
internal sealed class OwnSwitchOff(NodeId self, AttemptPlanner planner)
{
    private (ulong Operation, uint Attempt) _awaited;
    private (ulong Operation, int Attempts) _delayed;
    private MonotonicTime _until = MonotonicTime.DistantPast;
    private MonotonicTime _delayedUntil = MonotonicTime.DistantPast;

    /// <summary>
    /// Whether the next attempt on the peer must wait. It waits only once, or a peer whose attempts keep timing out would never
    /// be fenced.
    /// </summary>
    public bool Delays(FenceOperation onPeer, MonotonicTime now)
    {
        if (now < _until && _delayed != (onPeer.Id.Value, onPeer.Attempts.Count))
        {
            _delayed = (onPeer.Id.Value, onPeer.Attempts.Count);
            _delayedUntil = _until;
        }

        return now < _delayedUntil;
    }

    public void Observe(FenceOperation operation, MonotonicTime now)
    {
        if (operation.Node == self
            && operation.Attempts.LastOrDefault(IsUndecided) is { } attempt
            && (operation.Id.Value, attempt.Number).CompareTo(_awaited) > 0)
        {
            _awaited = (operation.Id.Value, attempt.Number);
            TimeSpan running = attempt.Ended ? TimeSpan.Zero : planner.SpanOf(attempt);
            _until = MonotonicTime.Max(_until, now + running + planner.ActionOf(attempt));
        }
    }

    private static bool IsUndecided(FenceAttempt attempt) =>
        attempt.Action == AttemptAction.SwitchOff && (!attempt.Ended || AttemptFailures.IsInDoubt(attempt.Failure));
}
