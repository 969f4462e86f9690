using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Loop;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime;

/// <content>How a node ends so that the next daemon on this boot resumes its incarnation.</content>
public sealed partial class NodeRuntime
{
    private static readonly TimeSpan s_minRestartTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_handOverTimeout = TimeSpan.FromSeconds(10);

    /// <summary>After <see cref="StopAsync"/>: it stayed a member for <see cref="NodeRuntimeOptions.HandsOver"/>.</summary>
    public bool HasHandedOver { get; private set; }

    /// <summary>
    /// Has the cluster commit an announcement of the restart, and transfers leadership. The node goes on working until
    /// <see cref="DisposeAsync"/>, which is to follow at once; local members then keep what they hold. One call at a time.
    /// </summary>
    /// <param name="grace">How long the other nodes are to wait for the next daemon to have its lease.</param>
    /// <param name="isDry">Only reports what stands in the way.</param>
    /// <returns>Why it can't restart, and what to do; null if it can. After a refusal the node goes on as before.</returns>
    /// <exception cref="RuntimeStoppedException">The runtime stopped.</exception>
    public async Task<RestartRefusal?> PrepareRestartAsync(TimeSpan grace, bool isDry)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(grace, TimeSpan.Zero);
        RestartRefusal? refusal = await WaitUntilRestartableAsync(grace).ConfigureAwait(false)
            ?? RecordRestart(isAnnounced: false);
        if (refusal is not null || isDry)
        {
            return refusal;
        }

        Inbox.Post(new PrepareRestartCall(grace));
        refusal = await WaitUntilRestartableAsync(grace).ConfigureAwait(false) ?? RecordRestart(isAnnounced: true);
        if (refusal is not null)
        {
            CallRestartOff();
        }

        return refusal;
    }

    /// <summary>Open connections outlast the certificates that they were made with, but not a restart.</summary>
    /// <returns>Why the next daemon would reach no peer with the files as they are now; null if nothing shows that.</returns>
    public async Task<RestartRefusal?> CheckCertificatesAsync() =>
        await _links.TryCertificatesAsync().ConfigureAwait(false) is { } problem
            ? new RestartRefusal($"{problem}; correct the files of peerTls on both nodes")
            : null;

    /// <summary>Takes <see cref="PrepareRestartAsync"/> back.</summary>
    public void CallRestartOff()
    {
        RecordRestart(isAnnounced: false);
        Inbox.Post(new PrepareRestartCall(TimeSpan.Zero));
    }

    /// <summary>
    /// A stop can't be refused, and with a mount or a service it costs the node its power. If it is half of a restart, the next
    /// daemon can prevent that by resuming. A watchdog is not handed over in a stop, and resets the machine anyway.
    /// </summary>
    /// <returns>Whether a restart was announced.</returns>
    private async Task<bool> AnnounceRestartForKernelAsync(Incarnation incarnation, CancellationToken cancellation)
    {
        (string lockSpaces, bool isGuarded) = await ReadAsync(
            (node, _) => (HeldByMachine(node.State, incarnation), node.IsGuarded), cancellation).ConfigureAwait(false);
        TimeSpan grace = _options.RestartGrace;
        if (lockSpaces.Length == 0 || isGuarded || grace <= TimeSpan.Zero)
        {
            return false;
        }

        if (await PrepareRestartAsync(grace, isDry: false).WaitAsync(cancellation).ConfigureAwait(false) is { } refusal)
        {
            RuntimeLog.NoRestartForKernel(_logger, lockSpaces, refusal.Reason);
            return false;
        }

        RuntimeLog.StopsForKernel(_logger, lockSpaces, grace.TotalSeconds);
        return true;
    }

    /// <summary>The kernel's lock spaces and the services that the node holds, which outlast every process.</summary>
    private static string HeldByMachine(ClusterState state, Incarnation incarnation) => string.Join(
        ", ",
        UnprovenMember.AllOf(state, incarnation).Where(each => each.IsKernelHeld).Select(each => each.KernelLockSpace).Concat(
            state.Groups
                .Where(group => group.IsService && group.Members.Any(each => each.Member.Incarnation == incarnation))
                .Select(group => group.Name)));

    /// <summary>
    /// Lock managers that were signalled along with the daemon get time to exit. What remains then is recorded in the data
    /// folder already, so to the next daemon this is a crash. The announcement only spares the others an election and a verdict.
    /// </summary>
    /// <returns>False if the node is to leave instead.</returns>
    private async Task<bool> TryHandOverAsync(CancellationToken cancellation)
    {
        MonotonicTime start = BootTime.Now;
        while (true)
        {
            (string members, bool isForGood, bool hasHolders) = await ReadAsync(
                (node, _) => (
                    LocalMembersOf(node),
                    node.IsGuarded || node.State.FindNode(_options.Self) is { IsDraining: true },
                    node.State.Groups.SelectMany(group => group.Departed)
                        .Any(each => !each.Clean && each.Member.Incarnation == node.Incarnation && each.Holders.Count > 0)),
                cancellation).ConfigureAwait(false);
            if (members.Length == 0 || isForGood)
            {
                return false;
            }

            if ((hasHolders && _members.ProcessIds.Length == 0)
                || BootTime.Now - start > (IsQuorate ? s_handOverTimeout : s_memberPatience))
            {
                RuntimeLog.HandsOver(_logger, members);
                break;
            }

            await Task.Delay(s_memberPause, cancellation).ConfigureAwait(false);
        }

        HasHandedOver = true;
        if (await TryAnnounceAsync(cancellation).ConfigureAwait(false) is { } problem)
        {
            RuntimeLog.RestartNotAnnounced(_logger, problem);
        }

        return true;
    }

    /// <returns>Why the restart is not announced; null if it is.</returns>
    private async Task<string?> TryAnnounceAsync(CancellationToken cancellation)
    {
        if (!IsQuorate || _options.RestartGrace <= TimeSpan.Zero)
        {
            return IsQuorate ? "it has no grace" : "this node has no quorum";
        }

        try
        {
            Task<RestartRefusal?> preparing = PrepareRestartAsync(_options.RestartGrace, isDry: false);
            return (await preparing.WaitAsync(s_minRestartTimeout, cancellation).ConfigureAwait(false))?.Reason;
        }
        catch (TimeoutException)
        {
            return "they have not confirmed it in time";
        }
    }

    private RestartRefusal? RecordRestart(bool isAnnounced) =>
        _memberships.Announce(_lease.Current.Incarnation, isAnnounced) is { } problem
            ? new RestartRefusal($"its members can't be recorded: {problem}; check the data folder", IsTemporary: true)
            : null;

    /// <summary>Outlasts an election, and a restart a moment ago, of this daemon or another.</summary>
    /// <returns>What still stands in the way; null if nothing does.</returns>
    private async Task<RestartRefusal?> WaitUntilRestartableAsync(TimeSpan grace)
    {
        MonotonicTime start = BootTime.Now;
        while (true)
        {
            (RestartProgress progress, TimeSpan elections) = await ReadAsync(
                (node, now) => (
                    node.IsResuming ? new RestartProgress(null, "the end of its last restart")
                        : node.RestartProgressAt(now, grace),
                    8 * node.Settings.Timing.ElectionTimeoutMax),
                CancellationToken.None).ConfigureAwait(false);
            RestartRefusal? refusal = progress.WaitsFor is { } awaited
                ? new RestartRefusal($"this node waits for {awaited}; see clusterctl status, and try again", IsTemporary: true)
                : progress.Refusal;
            if (refusal is not { IsTemporary: true }
                || BootTime.Now - start > (elections > s_minRestartTimeout ? elections : s_minRestartTimeout))
            {
                return refusal;
            }

            await Task.Delay(s_memberPause).ConfigureAwait(false);
        }
    }

    private sealed class PrepareRestartCall(TimeSpan grace) : NodeCall
    {
        public override void Run(NodeLoop loop, MonotonicTime now) => loop.Node.PrepareRestart(grace, now);
    }
}
