using System.Diagnostics;
using Cluster.Benchmarks.Locks.Rig;
using Cluster.Benchmarks.Raw;
using Cluster.ConsensusNode.Load;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;

namespace Cluster.Benchmarks.Locks;

/// <summary>Locks on resources that another member masters, over TLS on loopback.</summary>
internal static class RemotePart
{
    private const int Outstanding = 1024;

    // About what a request has beyond an append's head.
    private const int RequestBytes = 16;

    public static async Task<RemoteReport> RunAsync(LocksOptions options)
    {
        await using LockRig rig = await LockRig.StartAsync(2);
        string[] names = [.. Enumerable.Range(0, Outstanding).Select(i => $"remote-{i}")];
        foreach (string name in names)
        {
            await rig[1].Space.LockAsync(name, LockMode.NL); // masters it from now on
        }

        LockSpace space = rig[0].Space;
        await OneByOneAsync(space, names[0], 2 * options.Each); // the tiered compiler takes about 3 s for this path
        LatencySummary raw = LoopbackRoundTrip.Measure(RequestBytes, options.Each).Summary;
        LatencySummary lockOnly = (await OneByOneAsync(space, names[0], options.Each)).Summary;
        await PairsPerSecondAsync(space, names, options.Each);
        TimeSpan cpu = Environment.CpuUsage.TotalTime;
        long allocated = GC.GetTotalAllocatedBytes();
        double pairs = await PairsPerSecondAsync(space, names, 2 * options.Each);
        double all = pairs * 2 * options.Each.TotalSeconds;
        double cpuUs = (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / all;
        double bytes = (GC.GetTotalAllocatedBytes() - allocated) / all;
        return new RemoteReport(raw, lockOnly, Outstanding, pairs, Math.Round(cpuUs, 2), Math.Round(bytes));
    }

    // An unlock waits for nobody, so it is not timed; but it is sent, and the next request follows it.
    private static async Task<LatencyHistogram> OneByOneAsync(LockSpace space, string name, TimeSpan duration)
    {
        LatencyHistogram latency = new();
        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < duration)
        {
            long start = Stopwatch.GetTimestamp();
            HeldLock held = await space.LockAsync(name, LockMode.EX);
            latency.Record(Stopwatch.GetElapsedTime(start).Ticks * 100);
            await held.UnlockAsync();
        }

        return latency;
    }

    private static async Task<double> PairsPerSecondAsync(LockSpace space, string[] names, TimeSpan duration)
    {
        long began = Stopwatch.GetTimestamp();
        async Task<long> WorkAsync(string name)
        {
            long pairs = 0;
            for (; Stopwatch.GetElapsedTime(began) < duration; pairs++)
            {
                HeldLock held = await space.LockAsync(name, LockMode.EX);
                await held.UnlockAsync();
            }

            return pairs;
        }

        long[] done = await Task.WhenAll(names.Select(WorkAsync));
        return Math.Round(done.Sum() / Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
