namespace Cluster;

/// <summary>Timeouts that a pause of this machine does not use up: the process that they wait for was paused too (L5).</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class RunningTime
{
    private static readonly TimeSpan s_slice = TimeSpan.FromSeconds(1);

    /// <summary>Waits for <paramref name="span"/>, of which each pause counts as a second at most.</summary>
    public static async Task DelayAsync(TimeSpan span, TimeProvider time, CancellationToken cancellation)
    {
        for (; span > TimeSpan.Zero; span -= s_slice)
        {
            await Task.Delay(span < s_slice ? span : s_slice, time, cancellation).ConfigureAwait(false);
        }
    }
}
