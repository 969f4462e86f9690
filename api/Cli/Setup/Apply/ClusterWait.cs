using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Cli.Setup;

/// <summary>Waits for a cluster that has just been started, and reports what it waits for. All waits share one timeout.</summary>
internal sealed class ClusterWait(ApiClient api, TimeSpan timeout, TextWriter progress)
{
    private readonly Dictionary<string, FencePathDocument?> _sampled = [];

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Every start passes through states that look like faults; only one that lasts is worth a line.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(3);

    /// <summary>The nodes spread their first probes of a device over some seconds.</summary>
    private static readonly TimeSpan s_probes = TimeSpan.FromSeconds(30);

    private readonly long _started = Stopwatch.GetTimestamp();

    /// <exception cref="CliException">The timeout passed.</exception>
    public Task ForQuorumAsync(CancellationToken cancellation) => UntilAsync(
        cluster => !cluster.Quorum.Quorate ? "the cluster has no quorum; see 'clusterctl status'"
            : PendingLevel.WaitFor(PendingLevel.Common(cluster), cluster) is { } wait ? wait
            : cluster.FeatureLevel < FeatureLevels.Fencing
                ? "the nodes have not agreed on a feature level; see 'clusterctl status'"
            : null,
        ExitCode.Refused,
        "Nothing was changed",
        cancellation);

    /// <summary>Until probes have shown that each running node among the given ones can be fenced.</summary>
    /// <exception cref="CliException">The timeout passed.</exception>
    public Task ForFencingAsync(IReadOnlyCollection<string> nodes, CancellationToken cancellation) => UntilAsync(
        cluster =>
        {
            string[] reasons =
            [
                .. from node in cluster.Nodes
                   where nodes.Contains(node.Name) && node is { State: NodeState.Up, Arbiter: false }
                       && !HasWorkingDevices(node)
                   select $"{node.Name} can't be fenced: {node.ReadinessBecause ?? "not probed yet"}",
            ];
            return reasons.Length > 0 ? string.Join("; ", reasons) : cluster.Quorum.Quorate ? null : "the cluster has no quorum";
        },
        ExitCode.NotHealthy,
        "The file is applied; 'clusterctl readiness NODE' shows the details",
        cancellation);

    /// <summary>
    /// Gives the other nodes' probes a while. A path that stays broken does not fail the wait, as the node can be fenced.
    /// </summary>
    /// <returns>Why a running node would not fail over, or has fewer paths than it should; null if all is well.</returns>
    public async Task<string?> ObstacleAsync(CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            (ClusterDocument cluster, _) =
                await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            NodeDocument[] up = [.. cluster.Nodes.Where(node => node.State == NodeState.Up)];
            if (Array.Find(up, node => node.FailoverObstacle is not null) is { FailoverObstacle: { } obstacle } first)
            {
                return $"{first.Name} would not fail over: {obstacle.Reason}; {obstacle.Remedy}";
            }

            NodeDocument? degraded = Array.Find(up, node => node.Readiness == FenceReadiness.Degraded);
            if (degraded is null || Stopwatch.GetElapsedTime(start) >= s_probes || Stopwatch.GetElapsedTime(_started) >= timeout)
            {
                return degraded is null ? null : $"only some paths to {degraded.Name} do: {degraded.ReadinessBecause}";
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Until a node is up, can be fenced if it has a device, and has probed what works from the others.</summary>
    /// <exception cref="CliException">The timeout passed.</exception>
    public Task ForJoinAsync(string name, CancellationToken cancellation) => PollAsync(
        async cluster =>
        {
            if (cluster.Nodes.FirstOrDefault(each => each.Name == name) is not { State: NodeState.Up, Stale: false } node)
            {
                return $"{name} has not joined; check that the nodes reach each other's peer ports by TCP and UDP";
            }

            if (node is { Arbiter: false, FenceLevels.Count: > 0 } && !HasWorkingDevices(node))
            {
                return $"{name} can't be fenced: {node.ReadinessBecause ?? "not probed yet"}";
            }

            (FenceReadinessList list, _) = await api
                .GetAsync("/v1/fencing/readiness", ApiJson.Default.FenceReadinessList, cancellation).ConfigureAwait(false);
            if (!node.Arbiter && cluster.Nodes.Count > Membership.ProbeAssignment.ProbersOfATarget + 1)
            {
                return await SampleAsync(name, list, cancellation).ConfigureAwait(false);
            }

            return (from path in list.Nodes.Where(each => each.Node != name && !node.Arbiter).SelectMany(each => each.Paths)
                    group path by (path.Node, path.Device) into probes
                    let own = probes.FirstOrDefault(each => each.From == name)
                    where own is not { Sound: true } && probes.Any(each => each.Sound)
                    select $"{name} can't fence {probes.Key.Node} by {probes.Key.Device}: {own?.Detail ?? "not probed yet"}")
                .FirstOrDefault();
        },
        ExitCode.NotHealthy,
        $"{name} is installed and its services run; fix the cause, and see 'clusterctl status'",
        cancellation);

    /// <summary>
    /// A new member of a large cluster may be no prober, so it is asked to probe a few paths that work from others. Each is
    /// tried once, because controllers lock accounts.
    /// </summary>
    private async Task<string?> SampleAsync(string name, FenceReadinessList list, CancellationToken cancellation)
    {
        IEnumerable<FencePathDocument> working =
            list.Nodes.Where(each => each.Node != name).SelectMany(each => each.Paths).Where(path => path.Sound);
        foreach (FencePathDocument path in working.DistinctBy(each => each.Device).Take(3))
        {
            if (_sampled.GetValueOrDefault(path.Device) is not { } own)
            {
                string url =
                    $"/v1/fencing/devices/{Uri.EscapeDataString(path.Device)}/probe?target={Uri.EscapeDataString(path.Node)}";
                (FenceProbeDocument probe, _) =
                    await api.PostAsync(url, ApiJson.Default.FenceProbeDocument, cancellation).ConfigureAwait(false);
                _sampled[path.Device] = own = probe.Paths is [var only] ? only : null;
            }

            if (own is not { Sound: true })
            {
                return $"{name} can't fence {path.Node} by {path.Device}: {own?.Detail ?? "not probed yet"}";
            }
        }

        return null;
    }

    private Task UntilAsync(Func<ClusterDocument, string?> obstacle, int code, string outcome, CancellationToken cancellation) =>
        PollAsync(cluster => Task.FromResult(obstacle(cluster)), code, outcome, cancellation);

    private async Task PollAsync(
        Func<ClusterDocument, Task<string?>> obstacle, int code, string outcome, CancellationToken cancellation)
    {
        long reportedAt = Stopwatch.GetTimestamp();
        string? reported = null;
        while (true)
        {
            (string? reason, int failure) = await LookAsync(obstacle, code, cancellation).ConfigureAwait(false);
            if (reason is null)
            {
                return;
            }

            if (Stopwatch.GetElapsedTime(_started) >= timeout)
            {
                throw new CliException(failure, Words.Safe($"Timed out after {timeout.TotalSeconds:0} s: {reason}. {outcome}."));
            }

            if (reason != reported && Stopwatch.GetElapsedTime(reportedAt) >= s_quiet)
            {
                progress.WriteLine(Words.Safe($"Waiting: {reason}."));
                (reported, reportedAt) = (reason, Stopwatch.GetTimestamp());
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<(string? Reason, int Code)> LookAsync(
        Func<ClusterDocument, Task<string?>> obstacle, int code, CancellationToken cancellation)
    {
        try
        {
            (ClusterDocument cluster, _) =
                await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            return ((await obstacle(cluster).ConfigureAwait(false))?.TrimEnd('.'), code);
        }
        catch (CliException error) when (error.Code == ExitCode.Unreachable || error.ProblemType == ProblemTypes.NotLive)
        {
            return (error.Message.TrimEnd('.'), error.Code);
        }
    }

    /// <summary>A cluster that has too few nodes for a failover so far, or is fenced manually, can still be set up.</summary>
    private static bool HasWorkingDevices(NodeDocument node) =>
        node is { Readiness: FenceReadiness.Ready or FenceReadiness.Degraded }
        || (node is { Readiness: FenceReadiness.NotReady, FailoverObstacle: not null }
            && node.ReadinessCause != AttentionCauses.FenceNotReady);
}
