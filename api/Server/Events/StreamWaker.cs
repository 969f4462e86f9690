namespace Cluster.Api.Server.Events;

/// <summary>
/// Wakes streams: each runs until it has nothing to send or its reader does not read, and what it sends is handed to the kernel on the spot. So thousands of
/// streams are thousands of short works in a few lanes, not thousands of works that others of the thread pool queue behind.
/// </summary>
internal static class StreamWaker
{
    /// <summary>How many streams are woken before others get the thread.</summary>
    private const int Slice = 128;

    /// <summary>Fewer are not worth another thread.</summary>
    private const int LeastInALane = 512;

    private const int MostLanes = 4;

    /// <summary>Half of the processors at most: the other half is for the core, and for whoever reads.</summary>
    private static readonly int s_lanes = Math.Clamp(Environment.ProcessorCount / 2, 1, MostLanes);

    /// <summary>
    /// Many streams keep processors busy for many milliseconds. The commit that brought the event has yet to be answered, and told to lock managers and peers: those go first.
    /// </summary>
    private static readonly TimeSpan s_giveWay = TimeSpan.FromMilliseconds(2);

    /// <summary>Wakes all; ends when each has run.</summary>
    public static async Task WakeAsync(List<EventSubscriber> streams)
    {
        if (streams.Count > Slice)
        {
            await Task.Delay(s_giveWay).ConfigureAwait(false);
        }

        int lanes = Math.Clamp(streams.Count / LeastInALane, 1, s_lanes);
        var all = new Task[lanes];
        for (int lane = 1; lane < lanes; lane++)
        {
            int own = lane;
            all[lane] = Task.Run(() => WakeAsync(streams, own, lanes));
        }

        all[0] = WakeAsync(streams, 0, lanes);
        await Task.WhenAll(all).ConfigureAwait(false);
    }

    private static async Task WakeAsync(List<EventSubscriber> streams, int lane, int lanes)
    {
        int end = (int)((long)streams.Count * (lane + 1) / lanes);
        for (int at = (int)((long)streams.Count * lane / lanes), woken = 1; at < end; at++, woken++)
        {
            streams[at].Wake();
            if (woken % Slice == 0)
            {
                await Task.Yield();
            }
        }
    }
}
