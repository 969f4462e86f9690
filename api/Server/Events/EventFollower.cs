using System.Diagnostics;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Events;

/// <summary>The one reader of the node's events for all streams: encodes each once, and has the streams told of all that came together at once.</summary>
internal sealed partial class EventFollower(EventHub hub, ICluster cluster, ILogger log)
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(200);
    private readonly TaskCompletionSource _following = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when events are followed for the first time.</summary>
    public Task Following => _following.Task;

    /// <summary>Runs until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await FollowAsync(stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
            catch (EventsGoneException)
            {
                // The node's state was replaced by a snapshot: the events between are not known here. Each stream tells its reader.
            }
            catch (Exception error)
            {
                LogFailed(log, error);
                await Task.Delay(s_retryPause, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        EventSlice slice = await cluster.ReadEventsAsync(EventPosition.Start, 0, stop).ConfigureAwait(false);
        hub.Restart(slice.Last);
        _following.TrySetResult();
        await hub.WakeAllAsync().ConfigureAwait(false);
        await using IAsyncEnumerator<ClusterEvent> events = cluster.WatchAsync(slice.Last, stop).GetAsyncEnumerator(stop);
        long since = 0;
        while (true)
        {
            ValueTask<bool> next = events.MoveNextAsync();
            if (!next.IsCompleted)
            {
                // Nothing more at this moment: now the streams are told, once for all that came together.
                if (since != 0)
                {
                    hub.Rouse(since);
                    since = 0;
                }
            }

            if (!await next.ConfigureAwait(false))
            {
                return;
            }

            since = since == 0 ? Stopwatch.GetTimestamp() : since;
            ClusterEvent current = events.Current;
            hub.Add(Membership.EventLog.PositionOf(current), EventFrame.Of(current, cluster.Name));
        }
    }

    [LoggerMessage(5403, LogLevel.Error, "Reading events for the event streams failed; retrying")]
    private static partial void LogFailed(ILogger log, Exception error);
}
