using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Api.Cli.Demo;

/// <summary>A node stands still for longer than its lease, but within the tolerance, as in a live migration (L5).</summary>
internal sealed class ShortPause(LocalCluster cluster, TextWriter output)
{
    /// <summary>With <c>lan</c> it leaves time for an election and a new leader's wait, and gives a pause of 2 s.</summary>
    private const long BeyondLeaseMs = 1300;

    private readonly Timeline _timeline = new(output);

    public static string SuspectText(string node, long toleranceMs) =>
        $"{node} is suspect: its lease has expired, and the tolerance is {toleranceMs / 1000.0:0.###} s";

    /// <returns>Null if the tolerance leaves no room for a pause.</returns>
    public async Task<PauseReport?> RunAsync(
        NodeDefinition node, ClusterDocument before, TimingValues timing, CancellationToken cancellation)
    {
        long toleranceMs = timing.ToleranceMs.GetValueOrDefault();
        long pauseMs = timing.LeaseMs.GetValueOrDefault() + BeyondLeaseMs;
        if (toleranceMs < pauseMs + 1000)
        {
            _timeline.Print($"no pause is shown: that takes a --tolerance of {(pauseMs / 1000.0) + 1:0.###} s or more");
            return null;
        }

        WorkloadWatch workloads = new(cluster);
        using ClusterApi api = new(cluster, [.. cluster.Nodes.Where(other => other != node)]);
        _timeline.Print("");
        _timeline.Begin($"{node.Name} pauses for {pauseMs / 1000.0:0.#} s, as in a live migration", "paused");
        node.Power.Hang();
        try
        {
            using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            over.CancelAfter(TimeSpan.FromMilliseconds(pauseMs));
            await foreach (CloudEvent next in api.FollowAsync(before.Position, over.Token).ConfigureAwait(false))
            {
                if (next.Data is NodeSuspectedData suspect && suspect.Node == node.Name)
                {
                    _timeline.Add("suspected", next.Time, SuspectText(node.Name, toleranceMs));
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            _timeline.Add("resumed", DateTime.UtcNow, $"{node.Name} runs again");
        }
        finally
        {
            node.Power.Resume();
        }

        await WorkingAsync(cancellation).ConfigureAwait(false);
        ClusterDocument after = await ClusterForming.WaitAsync(cluster, api, [], cancellation).ConfigureAwait(false);
        bool same = before.Nodes.Select(each => each.Incarnation).SequenceEqual(after.Nodes.Select(each => each.Incarnation));
        bool kept = cluster.Nodes.All(each => workloads.LostLocks(each.Name) == 0);
        int powerOffs = cluster.Nodes.Sum(each => each.Power.Done.Count(order => order == "off"));
        string cost = $"{(same ? "same" : "NEW")} incarnation, locks {(kept ? "kept" : "LOST")}, {powerOffs} power-offs";
        _timeline.Add("working", DateTime.UtcNow, $"{node.Name} works on: {cost}");
        return new PauseReport(node.Name, same, kept, powerOffs, _timeline.Steps);
    }

    private async Task WorkingAsync(CancellationToken cancellation)
    {
        WorkloadWatch workloads = new(cluster);
        TimeSpan limit = ClusterForming.StepLimit(cluster);
        long deadline = Environment.TickCount64 + (long)limit.TotalMilliseconds;
        while (cluster.Nodes.FirstOrDefault(node => !workloads.IsWorking(node.Name)) is { } idle)
        {
            if (Environment.TickCount64 > deadline)
            {
                throw new DemoFailedException($"{idle.Name} was granted no lock within {limit.TotalSeconds} s of the pause");
            }

            await Task.Delay(20, cancellation).ConfigureAwait(false);
        }
    }
}
