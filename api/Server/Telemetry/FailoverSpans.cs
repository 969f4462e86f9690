using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Http;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Telemetry;

/// <summary>
/// Reads off the events what a failover consisted of, as spans of its fence operation: the silence before a node was declared down, until it was proven
/// stopped, and each group from its stop until it was ready again. Times are those of the leaders that stamped the events. Called by one thread at a time.
/// </summary>
/// <param name="cluster">The cluster's name.</param>
/// <param name="isTeller">Whether this node tells of them now: one node does, the leader.</param>
internal sealed class FailoverSpans(string cluster, Func<bool> isTeller)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>A life that is down, by its incarnation, and its operation.</summary>
    private readonly SortedDictionary<ulong, (ulong Operation, DateTimeOffset At)> _down = [];
    private readonly SortedDictionary<string, (ulong Operation, DateTimeOffset At)> _stopped = new(StringComparer.Ordinal);

    /// <summary>The operation that the newest declaration of a death opened: groups that stop in the same entry stop for it.</summary>
    private ulong _newest;

    /// <summary>Tells of all failovers from now on until it is stopped, where traces are wanted.</summary>
    public static async Task FollowAsync(DaemonConfiguration configuration, ICluster cluster, Func<bool> isTeller, CancellationToken stop)
    {
        if (configuration.Telemetry is not { Traces: true })
        {
            return;
        }

        var spans = new FailoverSpans(configuration.Cluster, isTeller);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                EventPosition last = (await cluster.ReadEventsAsync(EventPosition.Start, 0, stop).ConfigureAwait(false)).Last;
                await foreach (ClusterEvent next in cluster.WatchAsync(last, stop).ConfigureAwait(false))
                {
                    spans.Note(next);
                }
            }
            catch (Exception error) when (error is OperationCanceledException or TimeoutException or EventsGoneException or ProblemException)
            {
                // Spans are a convenience: what is missed here stands in the history. The next look begins with what comes then.
                await Task.Delay(s_pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Takes the next event.</summary>
    public void Note(ClusterEvent next)
    {
        DateTimeOffset at = DateTimeOffset.FromUnixTimeMilliseconds(next.AtUnixMs);
        switch (next.KindCase)
        {
            // The operation is opened by the same entry, whose index is its number.
            case ClusterEvent.KindOneofCase.NodeDown:
                _newest = next.Index;
                Tell(next.Index, $"{next.NodeDown.Name} silent", at.AddMilliseconds(-next.NodeDown.SilentMs), at, ("cluster.node", next.NodeDown.Name), ("cluster.reason", next.NodeDown.Reason));
                break;
            case ClusterEvent.KindOneofCase.FenceOpened:
                _down[next.FenceOpened.Incarnation] = (next.FenceOpened.Operation, at);
                break;
            case ClusterEvent.KindOneofCase.NodeFenced when _down.Remove(next.NodeFenced.Incarnation, out var down):
                Tell(down.Operation, $"{next.NodeFenced.Name} not proven stopped", down.At, at, ("cluster.node", next.NodeFenced.Name), ("cluster.evidence", next.NodeFenced.Evidence.ToString()));
                break;
            case ClusterEvent.KindOneofCase.GroupStop when next.Index == _newest:
                _stopped.TryAdd(next.GroupStop.Group, (next.Index, at));
                break;
            case ClusterEvent.KindOneofCase.GroupReady when _stopped.Remove(next.GroupReady.Group, out var stopped):
                Tell(stopped.Operation, $"{next.GroupReady.Group} stopped", stopped.At, at, ("cluster.group", next.GroupReady.Group));
                break;
            case ClusterEvent.KindOneofCase.GroupsForgotten:
                foreach (string group in next.GroupsForgotten.Groups)
                {
                    _stopped.Remove(group);
                }

                break;
            default:
                break;
        }
    }

    private void Tell(ulong operation, string name, DateTimeOffset from, DateTimeOffset to, params ReadOnlySpan<(string, object)> tags)
    {
        if (isTeller())
        {
            OperationTrace.Tell(cluster, operation, name, from, to, tags);
        }
    }
}
