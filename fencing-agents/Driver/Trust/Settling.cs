using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Fencing.Driver;

/// <summary>Waits until a reported reading has had its effect on the replicated record.</summary>
internal static class Settling
{
    private static readonly TimeSpan s_maxPause = TimeSpan.FromMilliseconds(25);

    /// <summary>Gives up after <paramref name="limit"/>: without a quorum the reading counts on this node alone.</summary>
    public static async Task WaitAsync(NodeRuntime runtime, ReadingStart start, TimeSpan limit, CancellationToken cancellation)
    {
        var deadline = new Deadline(limit);
        TimeSpan pause = TimeSpan.FromMilliseconds(1);
        while (!deadline.Passed
            && !await runtime.ReadAsync((node, _) => node.IsSettled(start), cancellation).ConfigureAwait(false))
        {
            await Task.Delay(pause, cancellation).ConfigureAwait(false);
            pause = 2 * pause < s_maxPause ? 2 * pause : s_maxPause;
        }
    }
}
