using Cluster.Benchmarks.Scale.Rigs;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Scale;

/// <summary>Our daemons, Serf and corosync, one after the other at the same sizes: idle, and then with one failure.</summary>
internal static class RivalsPart
{
    /// <summary>The runs, by name. Serf also runs at the size of <see cref="ProcessesPart"/>.</summary>
    public static IEnumerable<(string System, int Size)> Runs(ScaleOptions options) => options.Sizes
        .SelectMany(size => new (string System, int Size)[] { ("cluster", size), ("serf", size), ("corosync", size) })
        .Where(run => run is not ("corosync", > CorosyncRing.MaxNodes))
        .Union(options.Quick ? [] : [("serf", Math.Min(options.Processes, ScaleRig.MaxSize))]);

    /// <returns>Null when the system is not installed.</returns>
    public static async Task<RivalReport?> RunAsync(string system, int size, bool quick, string folder, Action<string> print)
    {
        if (system != "cluster" && !Programs.Installed(system))
        {
            print($"skipped: {Programs.Missing(system)}");
            return null;
        }

        string own = Path.Combine(folder, $"{system}{size}");
        await using ScaleRig rig = system switch
        {
            "serf" => new SerfPool(size),
            "corosync" => new CorosyncRing(size, own),
            _ => new DaemonRig(size, own, hasBmcs: false),
        };
        await rig.StartAsync();
        await Task.Delay(TimeSpan.FromSeconds(quick ? 1 : 6)); // The gossip about the joins ends.
        PhaseCost idle = await PhaseCost.MeasureAsync(rig, "idle", () => Task.Delay(TimeSpan.FromSeconds(quick ? 2 : 10)), print);
        int victim = await rig.ChooseVictimAsync();
        Spread death = Spread.Of([]);
        PhaseCost failure = await PhaseCost.MeasureAsync(rig, "one dies", async () => death = await rig.FailAsync(victim), print);
        print($"  reported by {death.Count} of {size - 1} survivors: p50 {death.P50Ms:0} ms, the last {death.WorstMs:0} ms");
        return new RivalReport(system, size, idle, failure, death);
    }
}

/// <summary>One system at one size.</summary>
/// <param name="System">cluster, serf or corosync.</param>
/// <param name="Nodes">How many daemons.</param>
/// <param name="Idle">Their cost while nothing happens.</param>
/// <param name="Failure">Their cost from the failure of one until all others have reported it.</param>
/// <param name="Death">The time until each survivor's report.</param>
internal sealed record RivalReport(string System, int Nodes, PhaseCost Idle, PhaseCost Failure, Spread Death);
