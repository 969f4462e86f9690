using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// Keeps the fence engine in step with the replicated state: devices, topology, nodes, settings; and tells the cluster what this node's probes find. Owned by the daemon,
/// which awaits its end.
/// </summary>
internal sealed partial class FenceFollower(FenceEngine engine, ICluster cluster, Func<Task> nextApplied, IReadOnlyList<string> identities, ILogger<FenceFollower> log)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>Completed when there may be something to report.</summary>
    private TaskCompletionSource _found = NothingFound();

    /// <summary>Follows until it is stopped.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        engine.ClusterPaths.Changed += _ => NoteFound();
        engine.FilePaths.Changed += _ => NoteFound();
        Task probing = engine.RunAsync(cancellation);
        FencingView? view = null;
        ulong at = 0;
        var applied = new HashSet<string>(StringComparer.Ordinal);
        while (!cancellation.IsCancellationRequested)
        {
            Task moved = nextApplied();
            try
            {
                ulong now = await cluster.ReadAppliedAsync(cancellation).ConfigureAwait(false);
                bool listed = await engine.ClusterPaths.RefreshListsAsync(cancellation).ConfigureAwait(false);
                if (view is null || now != at || listed)
                {
                    view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
                    at = now;
                    engine.Know(view, listed);
                    TellTroubles(applied);
                    NoteFound();
                }

                if (_found.Task.IsCompleted)
                {
                    Interlocked.Exchange(ref _found, NothingFound());
                    if (engine.ExpireUnscheduled(view.ProbeEvery))
                    {
                        NoteFound();
                    }

                    await ReportAsync(view, cancellation).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                break;
            }
            catch (Exception error) when (error is TimeoutException or OperationCanceledException or RuntimeStoppedException or Http.ProblemException)
            {
                NoteFound();
                // The loop is busy, there is no leader, or the daemon is stopping: what must be told is found anew.
                LogLater(log, error.Message);
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await UntilNewsAsync(moved, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await probing.ConfigureAwait(false);
    }

    private static TaskCompletionSource NothingFound() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void NoteFound() => Volatile.Read(ref _found).TrySetResult();

    /// <summary>An idle daemon is not woken here, unless a device keeps a list of its targets: that grows old by itself.</summary>
    private Task UntilNewsAsync(Task applied, CancellationToken cancellation) => engine.ClusterDevices.Devices.Any(device => device.TargetsListedByDevice)
        ? Task.CompletedTask
        : ((Task)Task.WhenAny(applied, _found.Task)).WaitAsync(cancellation);

    private async Task ReportAsync(FencingView view, CancellationToken cancellation)
    {
        if (PathReporter.Missing(view, engine.ClusterPaths.Findings, identities, engine.FileFindings(), engine.NewlyListed())
            is not { } report)
        {
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeSpan.FromSeconds(5));
        CommandOutcome outcome = await cluster.SubmitAsync(
            new Command { PathReport = report, RequiredLevel = FeatureLevels.Fencing }, limit.Token).ConfigureAwait(false);
        if (!outcome.Accepted)
        {
            NoteFound();
            LogLater(log, outcome.Detail);
        }
    }

    // Once for each new complaint, not once a second.
    private void TellTroubles(HashSet<string> told)
    {
        var now = new HashSet<string>(StringComparer.Ordinal);
        foreach (string name in engine.ClusterDevices.Devices.Select(device => device.Name))
        {
            if (engine.ClusterDevices.TroubleOf(name) is { } trouble && now.Add(trouble) && !told.Contains(trouble))
            {
                LogTrouble(log, trouble);
            }
        }

        told.Clear();
        told.UnionWith(now);
    }

    [LoggerMessage(5211, LogLevel.Warning, "This node can't use a cluster-wide fence device: {Trouble}")]
    private static partial void LogTrouble(ILogger log, string trouble);

    [LoggerMessage(5212, LogLevel.Debug, "Publishing this node's fence probe results failed and will be retried: {Why}")]
    private static partial void LogLater(ILogger log, string why);
}
