using System.Diagnostics;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>What a phase has cost the daemons that survived it, including the idle cost of its time.</summary>
/// <param name="Phase">Its name.</param>
/// <param name="Seconds">Its length.</param>
/// <param name="Nodes">The daemons that were measured.</param>
/// <param name="LogEntries">Entries committed; absent for a system without a log.</param>
/// <param name="Total">The sum over the daemons.</param>
/// <param name="Max">The greatest value of each figure at any one daemon.</param>
internal sealed record PhaseCost(string Phase, double Seconds, int Nodes, long? LogEntries, NodeUsage Total, NodeUsage Max)
{
    /// <summary>Runs a phase, and prints its cost.</summary>
    public static async Task<PhaseCost> MeasureAsync(ScaleRig rig, string phase, Func<Task> run, Action<string> print)
    {
        long? firstIndex = await rig.CommitIndexAsync();
        long began = Stopwatch.GetTimestamp();
        Dictionary<int, NodeUsage?> before = Sample(rig);
        await run();
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        NodeUsage[] used =
        [
            .. Sample(rig).Select(now => before.GetValueOrDefault(now.Key) is { } then ? now.Value?.Since(then) : null)
                .OfType<NodeUsage>(),
        ];
        NodeUsage total = NodeUsage.Combine(figure => used.Sum(figure));
        NodeUsage max = NodeUsage.Combine(figure => used.Select(figure).DefaultIfEmpty().Max());
        PhaseCost cost = new(phase, seconds, used.Length, await rig.CommitIndexAsync() - firstIndex, total, max);
        print($"{phase}, {seconds:0.0} s, {used.Length} daemons: {total.Packets:0} packets, {total.Bytes / 1000:0} kB, "
            + $"{total.CpuMs:0} ms CPU, {total.TcpEnds / 2:0} connections"
            + (cost.LogEntries is { } entries ? $", {entries} log entries, {total.DevicePackets:0} packets to devices" : ""));
        print($"  a daemon, mean (max): {Each(u => u.Packets / seconds)} packets/s, {Each(u => u.Bytes / 1000 / seconds)} kB/s, "
            + $"{Each(u => u.CpuMs / seconds)} ms CPU/s, {Each(u => u.ResidentMb)} MB RSS, {Each(u => u.ProportionalMb)} MB PSS");
        return cost;

        string Each(Func<NodeUsage, double> figure) => $"{figure(total) / used.Length:0.0#} ({figure(max):0.0})";
    }

    private static Dictionary<int, NodeUsage?> Sample(ScaleRig rig) =>
        rig.Living.Select(rig.ProcessOf).OfType<int>().ToDictionary(process => process, NodeUsage.TryRead);
}
