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
        (RestartProgress progress, TimeSpan elections) = await ReadAsync(
            static (node, now) => (node.RestartProgressAt(now), 8 * node.Settings.Timing.ElectionTimeoutMax),
            CancellationToken.None).ConfigureAwait(false);
        string? refusal = RefusalOf(progress);
        if (refusal is null && _memberships.Announce(_lease.Current.Incarnation, isAnnounced: false) is { } problem)
        {
            refusal = $"its members can't be recorded: {problem}; check the data folder";
        }

        if (refusal is not null || isDry)
        {
            return refusal;
        }

        Inbox.Post(new PrepareRestartCall(grace));
        MonotonicTime giveUp = BootTime.Now + (elections > s_minRestartTimeout ? elections : s_minRestartTimeout);
        do
        {
            await Task.Delay(s_memberPause).ConfigureAwait(false);
            progress = await ReadAsync(static (node, now) => node.RestartProgressAt(now), CancellationToken.None)
                .ConfigureAwait(false);
        }
        while (progress.WaitsFor is not null && BootTime.Now < giveUp);

        refusal = RefusalOf(progress);
        if (refusal is not null)
        {
            Inbox.Post(new PrepareRestartCall(TimeSpan.Zero));
        }

        return refusal;

        static string? RefusalOf(RestartProgress progress) => progress.WaitsFor is { } awaited
            ? $"this node waits for {awaited}; see clusterctl status, and try again"
            : progress.Refusal;
    }

    /// <summary>Ends after <see cref="PrepareRestartAsync"/>. Local members keep what they hold, and grant nothing.</summary>
    public async Task EndForRestartAsync()
    {
        _memberships.Announce(_lease.Current.Incarnation, isAnnounced: true);
        await DisposeAsync().ConfigureAwait(false);
    }

    private sealed class PrepareRestartCall(TimeSpan grace) : NodeCall
    {
        public override void Run(NodeLoop loop, MonotonicTime now) => loop.Node.PrepareRestart(grace, now);
    }
}
