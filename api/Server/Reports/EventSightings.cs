using System.Collections.Concurrent;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;

namespace Cluster.Api.Server.Reports;

/// <summary>When this daemon applied the latest events. An event does not name the node whose clock gave it its time.</summary>
internal sealed class EventSightings
{
    private readonly ConcurrentQueue<(EventPosition Position, DateTime At)> _seen = new();

    public Dictionary<string, DateTime> Copy() => _seen.ToDictionary(each => each.Position.ToString(), each => each.At);

    public async Task FollowAsync(ICluster cluster, CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                EventSlice now = await cluster.ReadEventsAsync(EventPosition.Start, 1, cancellation).ConfigureAwait(false);
                await foreach (ClusterEvent applied in cluster.WatchAsync(now.Last, cancellation).ConfigureAwait(false))
                {
                    _seen.Enqueue((EventLog.PositionOf(applied), DateTime.UtcNow));
                    if (_seen.Count > ReportCollector.MaxEvents)
                    {
                        _seen.TryDequeue(out _);
                    }
                }

                return;
            }
            catch (Exception error) when (error is not RuntimeStoppedException)
            {
                // A snapshot has replaced the events, or the loop is late.
                await Task.Delay(1000, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (RuntimeStoppedException)
            {
                return;
            }
        }
    }
}
