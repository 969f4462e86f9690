using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Benchmarks.Scale;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Detection;

/// <summary>Three of our daemons, each behind a BMC that boots it again after it was fenced.</summary>
internal sealed class ClusterRig(string profile, CancellationToken cancellation) : DetectionRig("cluster", profile, cancellation)
{
    private readonly List<EventEar> _ears = [];
    private LocalCluster _cluster = null!;

    public override async Task StartAsync()
    {
        LocalClusterOptions options = new()
        {
            NodeCount = Nodes,
            Folder = Folder,
            WithLockd = false,
            Timing = Setting,
            Tolerance = TimeSpan.Zero,
            Network = Network,

            // It kills more nodes than the governor would let be fenced by themselves.
            WithFenceLimits = false,
        };
        _cluster = await LocalCluster.StartAsync(options, Cancellation);
        _ears.AddRange(_cluster.Nodes.Select(node => new EventEar(_cluster, node)));
        await SettledAsync();
    }

    public override async Task<double[]> KillAsync(bool leader)
    {
        ClusterDocument before = await SettledAsync();
        NodeDocument victim = before.Nodes.First(node => node.Leader == leader);
        await _cluster.ProbeBmcsAsync(Cancellation);

        // Somewhere between two heartbeats, somewhere else each time.
        await Task.Delay(Random.Shared.Next(500, 1500), Cancellation);
        long killed = Stopwatch.GetTimestamp();
        _cluster.Nodes.Single(node => node.Name == victim.Name).Power.Kill();
        EventEar[] survivors = [.. _cluster.Nodes.Zip(_ears).Where(pair => pair.First.Name != victim.Name).Select(pair => pair.Second)];
        await UntilAsync(
            $"every survivor to report {victim.Name} as down",
            () => survivors.All(ear => ear.HeardDown(victim.Name, victim.Incarnation) is not null));
        double[] ms = [.. survivors.Select(ear => Stopwatch.GetElapsedTime(killed, ear.HeardDown(victim.Name, victim.Incarnation)!.Value).TotalMilliseconds)];
        await SettledAsync(ended: victim);
        return ms;
    }

    public override async Task<FalseDownRow> WatchAsync(string load, TimeSpan duration)
    {
        ClusterDocument before = await SettledAsync();
        DateTime began = DateTime.UtcNow;
        await Task.Delay(duration, Cancellation);
        Dictionary<string, double> stalls = [];
        foreach (NodeDefinition node in _cluster.Nodes)
        {
            await CollectStallsAsync(node, stalls);
        }

        ClusterDocument after = await SettledAsync();
        int downs = _ears.SelectMany(ear => ear.Heard).Where(heard => heard.Event.Data is NodeDownData && heard.Event.Time >= began).DistinctBy(heard => heard.Event.Id).Count();
        return new FalseDownRow(System, Setting, load, duration.TotalMinutes, downs, (int)(after.Quorum.Term - before.Quorum.Term), stalls);
    }

    protected override async Task EndAsync()
    {
        await Task.WhenAll(_ears.Select(ear => ear.DisposeAsync().AsTask()));
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>Every node is quorate and sees all as up, and none in the incarnation that has ended.</summary>
    private async Task<ClusterDocument> SettledAsync(NodeDocument? ended = null)
    {
        await using BenchApi api = new(_cluster);
        ClusterDocument? seen = null;
        await UntilAsync(async () =>
        {
            foreach (NodeDefinition node in _cluster.Nodes)
            {
                seen = await api.TryAskAsync(node);
                if (seen is not { Quorum.Quorate: true } || !seen.Nodes.Any(each => each.Leader) || !seen.Nodes.All(IsBack))
                {
                    return $"{node.Name} to see all nodes up under a leader";
                }
            }

            return null;
        });
        return seen!;

        bool IsBack(NodeDocument each) =>
            each.State == NodeState.Up && (ended is null || each.Name != ended.Name || each.Incarnation != ended.Incarnation);
    }

    /// <summary>Of all series about stalls and pauses, the greatest value; buckets of histograms are left out.</summary>
    private async Task CollectStallsAsync(NodeDefinition node, Dictionary<string, double> stalls)
    {
        await using BenchApi api = new(_cluster);
        string text = await api.MetricsAsync(node);
        foreach (string line in text.Split('\n'))
        {
            int space = line.LastIndexOf(' ');
            if (space > 0 && line[0] != '#' && !line.Contains("_bucket", StringComparison.Ordinal)
                && (line.Contains("stall", StringComparison.Ordinal) || line.Contains("pause", StringComparison.Ordinal))
                && double.TryParse(line.AsSpan(space + 1), NumberStyles.Float, CultureInfo.InvariantCulture, out double value))
            {
                stalls[line[..space]] = Math.Max(value, stalls.GetValueOrDefault(line[..space]));
            }
        }
    }
}
