using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo;

/// <summary>Two BMC addresses are exchanged. The probes find it, a drill is refused, and no machine loses power.</summary>
internal sealed class SwappedBmcs(LocalCluster cluster, Timeline timeline)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    public async Task RunAsync(ClusterDocument before, CancellationToken cancellation)
    {
        string[] swapped = [cluster.Nodes[^2].Name, cluster.Nodes[^1].Name];
        timeline.Print("");
        timeline.Begin($"the BMC addresses of {swapped[0]} and {swapped[1]} are swapped in every node's file", "swapped");
        foreach (string node in swapped)
        {
            FencePathDocument path = await WrongPathAsync(node, cancellation).ConfigureAwait(false);
            timeline.Add("wrongTarget", DateTime.UtcNow, $"{path.Device}: {path.Failure}: {path.Detail}");
        }

        timeline.Print($"\nclusterctl readiness shows:\n\n{(await CtlAsync("readiness").ConfigureAwait(false)).Output}");
        ProcessResult drill = await CtlAsync("fence", swapped[1], "--drill", "--yes").ConfigureAwait(false);
        if (drill.ExitCode != 1 || !drill.Error.Contains("wrong-target", StringComparison.Ordinal))
        {
            throw new DemoFailedException($"a drill of {swapped[1]} was not refused: {drill.Output}{drill.Error}");
        }

        timeline.Add("drillRefused", DateTime.UtcNow, $"clusterctl fence {swapped[1]} --drill: {drill.Error.Trim()}");
        using ClusterApi api = new(cluster, cluster.Nodes);
        ClusterDocument after = await api.TryGetClusterAsync(cancellation).ConfigureAwait(false)
            ?? throw new DemoFailedException("no node responds");
        foreach (NodeDefinition node in cluster.Nodes)
        {
            NodeDocument now = after.Nodes.First(each => each.Name == node.Name);
            bool isSame = now.State == NodeState.Up
                && now.Incarnation == before.Nodes.First(each => each.Name == node.Name).Incarnation;
            if (!isSame || node.Power.Done.Contains("off"))
            {
                throw new DemoFailedException($"{node.Name} was disturbed; power: {string.Join(", ", node.Power.Done)}");
            }
        }

        timeline.Add("nothingSwitchedOff", DateTime.UtcNow, "nothing was switched off: no node has restarted");
    }

    /// <summary>Waits until readiness shows that a node's BMC belongs to another machine.</summary>
    private async Task<FencePathDocument> WrongPathAsync(string node, CancellationToken cancellation)
    {
        long deadline = Environment.TickCount64 + (long)s_limit.TotalMilliseconds;
        ProcessResult seen;
        do
        {
            // The first probes may have run before the identities were known, and the next come only after a minute.
            await CtlAsync("device", "probe", $"bmc-{node}").ConfigureAwait(false);
            seen = await CtlAsync("readiness", node, "--json").ConfigureAwait(false);
            FenceReadinessList? list = seen.Output.Length == 0
                ? null
                : JsonSerializer.Deserialize(seen.Output, ApiJson.Default.FenceReadinessList);
            if (list?.Nodes is [{ Readiness: FenceReadiness.NotReady } found]
                && found.Paths.FirstOrDefault(path => path.Failure == "wrong-target") is { } wrong)
            {
                return wrong;
            }

            await Task.Delay(250, cancellation).ConfigureAwait(false);
        }
        while (Environment.TickCount64 < deadline);

        throw new DemoFailedException($"the wrong BMC of {node} was not found in time: {seen.Output}{seen.Error}");
    }

    private Task<ProcessResult> CtlAsync(params string[] arguments) => NodeCtl.RunAsync(cluster.Nodes[0], arguments);
}
