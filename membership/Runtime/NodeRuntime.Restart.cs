using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Loop;

namespace Cluster.Runtime;

/// <content>How a node ends so that the next daemon on this boot resumes its incarnation.</content>
public sealed partial class NodeRuntime
{
    private static readonly TimeSpan s_minRestartTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Has the cluster commit an announcement of the restart, and transfers leadership. The node goes on working until
    /// <see cref="EndForRestartAsync"/>, which is to follow at once. One call at a time.
    /// </summary>
    /// <param name="grace">How long the other nodes are to wait for the next daemon to have its lease.</param>
    /// <param name="isDry">Only reports what stands in the way at this moment.</param>
    /// <returns>Why it can't restart, and what to do; null if it can. After a refusal the node goes on as before.</returns>
    /// <exception cref="RuntimeStoppedException">The runtime stopped.</exception>
    public async Task<string?> PrepareRestartAsync(TimeSpan grace, bool isDry)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(grace, TimeSpan.Zero);
        string? refusal = await WaitUntilRestartableAsync(isDry).ConfigureAwait(false);
        if (refusal is null && _memberships.Announce(_lease.Current.Incarnation, isAnnounced: false) is { } problem)
        {
            refusal = $"its members can't be recorded: {problem}; check the data folder";
        }

        if (refusal is not null || isDry)
        {
            return refusal;
        }

        Inbox.Post(new PrepareRestartCall(grace));
        refusal = await WaitUntilRestartableAsync(isDry).ConfigureAwait(false);
        if (refusal is not null)
        {
            Inbox.Post(new PrepareRestartCall(TimeSpan.Zero));
        }

        return refusal;
    }

    /// <summary>Ends after <see cref="PrepareRestartAsync"/>. Local members keep what they hold, and grant nothing.</summary>
    public async Task EndForRestartAsync()
    {
        _memberships.Announce(_lease.Current.Incarnation, isAnnounced: true);
        await DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Outlasts an election, and the resumption after a restart a moment ago.</summary>
    /// <returns>What still stands in the way; null if nothing does.</returns>
    private async Task<string?> WaitUntilRestartableAsync(bool isDry)
    {
        MonotonicTime start = BootTime.Now;
        while (true)
        {
            (RestartProgress progress, TimeSpan elections) = await ReadAsync(
                static (node, now) => (
                    node.IsResuming ? new RestartProgress(null, "the end of its last restart") : node.RestartProgressAt(now),
                    8 * node.Settings.Timing.ElectionTimeoutMax),
                CancellationToken.None).ConfigureAwait(false);
            if (progress.WaitsFor is not { } awaited)
            {
                return progress.Refusal;
            }

            if (isDry || BootTime.Now - start > (elections > s_minRestartTimeout ? elections : s_minRestartTimeout))
            {
                return $"this node waits for {awaited}; see clusterctl status, and try again";
            }

            await Task.Delay(s_memberPause).ConfigureAwait(false);
        }
    }

    private sealed class PrepareRestartCall(TimeSpan grace) : NodeCall
    {
        public override void Run(NodeLoop loop, MonotonicTime now) => loop.Node.PrepareRestart(grace, now);
    }
}
