using Cluster.Membership.Protocol;

namespace Cluster.Runtime.Metrics;

/// <summary>
/// Reads off the events how long the steps of a failover took, by the clocks of the leaders that stamped them. Called by one thread at a time.
/// </summary>
/// <param name="sinceUnixMs">Events from before are those that a start reads from the disk again: they were counted when they happened.</param>
/// <param name="record">Takes a step and how long it took.</param>
internal sealed class FailoverTimes(long sinceUnixMs, Action<string, TimeSpan> record)
{
    private readonly Dictionary<ulong, long> _downAt = [];
    private readonly Dictionary<ulong, long> _openedAt = [];
    private readonly Dictionary<string, long> _stoppedAt = new(StringComparer.Ordinal);

    /// <summary>Takes the next event.</summary>
    public void Note(ClusterEvent next)
    {
        if (next.AtUnixMs < sinceUnixMs)
        {
            return;
        }

        switch (next.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeDown:
                _downAt[next.NodeDown.Incarnation] = next.AtUnixMs;
                record("detection", TimeSpan.FromMilliseconds(next.NodeDown.SilentMs));
                break;
            case ClusterEvent.KindOneofCase.NodeFenced when _downAt.Remove(next.NodeFenced.Incarnation, out long down):
                record("fencing", Between(down, next));
                break;
            case ClusterEvent.KindOneofCase.FenceOpened:
                _openedAt[next.FenceOpened.Operation] = next.AtUnixMs;
                break;
            case ClusterEvent.KindOneofCase.FenceAttemptStarted when _openedAt.Remove(next.FenceAttemptStarted.Operation, out long opened):
                record("fence-wait", Between(opened, next));
                break;
            case ClusterEvent.KindOneofCase.FenceClosed:
                _openedAt.Remove(next.FenceClosed.Operation);
                break;
            case ClusterEvent.KindOneofCase.GroupStop:
                // A group that is stopped again before it was ready has been stopped since the first time.
                _stoppedAt.TryAdd(next.GroupStop.Group, next.AtUnixMs);
                break;
            case ClusterEvent.KindOneofCase.GroupReady when _stoppedAt.Remove(next.GroupReady.Group, out long stopped):
                record("groups", Between(stopped, next));
                break;
            case ClusterEvent.KindOneofCase.GroupsForgotten:
                foreach (string group in next.GroupsForgotten.Groups)
                {
                    _stoppedAt.Remove(group);
                }

                break;
            default:
                break;
        }
    }

    private static TimeSpan Between(long fromUnixMs, ClusterEvent end) => TimeSpan.FromMilliseconds(Math.Max(0, end.AtUnixMs - fromUnixMs));
}
