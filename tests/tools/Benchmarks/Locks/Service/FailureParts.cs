using System.Diagnostics;
using System.Text.Json.Nodes;
using Cluster.Locks;
using Cluster.Membership;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>What other clients feel of a holder that is killed, and of a node that hangs.</summary>
internal static class FailureParts
{
    public const string Silent = "silent";

    private const double LateMs = 100;

    private static readonly TimeSpan s_budget = new MembershipTiming().Lease + TimeSpan.FromSeconds(0.5);

    public static async IAsyncEnumerable<Figure> KilledAsync(LocksOptions options, LockdRig rig)
    {
        List<double> waits = [];
        for (int round = 0; round < (options.Quick ? 1 : 9); round++)
        {
            using Child holder = await Child.StartAsync(Environment.ProcessPath!, BulkParts.Command, rig.Socket, "1");
            Task<double> waiting = ServiceParts.TimeAsync(rig.Clients[1], "bulk-0");
            await Task.Delay(200);
            long began = Stopwatch.GetTimestamp();
            NativeMethods.End(holder.Id);
            await waiting;
            waits.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        yield return new("killed", "a holder is killed, until a waiter on another node has its lock", Figure.Median(waits), "ms");
    }

    /// <summary>Two lock spaces feel the same hang: one with the defaults, and one that sets a silent node aside.</summary>
    public static async IAsyncEnumerable<Figure> SilentAsync(LocksOptions options, LockdRig usual)
    {
        LocalCluster cluster = usual.Cluster;
        await using LockdRig aside = new(cluster, "set-aside") { Options = _ => ["--per-space", "*:silent-node=set-aside"] };
        await aside.StartAsync();
        await cluster.ProbeBmcsAsync(CancellationToken.None);
        using HttpClient http = cluster.NewHttpClient(TimeSpan.FromSeconds(30));
        JsonNode? state = JsonNode.Parse(await http.GetStringAsync(new Uri(cluster.Nodes[0].ApiUrl, "/v1/cluster")));
        int victim = (string?)state?["quorum"]?["leader"] == cluster.Nodes[2].Name ? 1 : 2;
        (string Name, LockdRig Rig)[] sides = [("by default", usual), ("with set-aside", aside)];
        await Task.Delay(TimeSpan.FromSeconds(1)); // for the first summary
        foreach ((string name, LockdRig rig) in sides)
        {
            List<double> times = [];
            for (int each = 0; each < (options.Quick ? 5 : 500); each++)
            {
                times.Add(await ServiceParts.TimeAsync(rig.Clients[0], $"calm-{each}"));
            }

            yield return new(Silent, $"a new name while all nodes answer, {name}", Figure.Median(times), "ms");
            await rig.Clients[victim].LockAsync("held", LockMode.EX);
        }

        cluster.Nodes[victim].Power.Hang();
        Array.ForEach(sides, side => NativeMethods.Freeze(side.Rig.Lockds[victim].Id));
        double[][] waits = await Task.WhenAll(sides.Select(side => AskSteadilyAsync(side.Rig, options.Quick ? 50 : 300)));
        foreach (((string name, LockdRig rig), double[] each) in sides.Zip(waits))
        {
            double late = 100.0 * each.Count(wait => wait > LateMs) / each.Length;
            yield return new(Silent, $"a follower hangs: new names that wait over {LateMs} ms, {name}", late, "%");
            double? budget = rig == aside ? s_budget.TotalMilliseconds : null;
            yield return new(Silent, $"their longest wait, {name}", each.Max(), "ms", budget);
        }
    }

    // One every 20 ms, whatever has become of the last.
    private static async Task<double[]> AskSteadilyAsync(LockdRig rig, int count)
    {
        List<Task<double>> asked = [];
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(20));
        while (asked.Count < count && await pace.WaitForNextTickAsync())
        {
            asked.Add(ServiceParts.TimeAsync(rig.Clients[0], $"new-{asked.Count}"));
        }

        return await Task.WhenAll(asked);
    }
}
