using System.Diagnostics;
using System.Globalization;
using Cluster.Benchmarks.Locks.Rig;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;

namespace Cluster.Benchmarks.Locks;

/// <summary>Locks on resources that another member masters: the same work over the in-memory link and over loopback.</summary>
internal static class MemoryLinkPart
{
    public const string Method =
        "memory: lock + unlock at the other member, each caller with a resource of its own, on the thread pool; over the "
        + "in-memory link, and over loopback TCP with TLS as members use it; until the master has served the last unlock";

    public static async Task<MemoryLinkReport> RunAsync(LocksOptions options)
    {
        List<MemoryLinkRow> rows = [];
        foreach (int callers in new[] { 1, 1024 })
        {
            double tcp = await MeasureAsync(callers, inMemory: false, options.Each);
            rows.Add(new MemoryLinkRow(callers, await MeasureAsync(callers, inMemory: true, options.Each), tcp));
        }

        return new MemoryLinkReport(rows);
    }

    private static async Task<double> MeasureAsync(int callers, bool inMemory, TimeSpan duration)
    {
        await using LockRig rig = await LockRig.StartAsync(2, inMemory);
        string[] names = [.. Enumerable.Range(0, callers).Select(i => $"memory-{i}")];
        foreach (string name in names)
        {
            await rig[1].Space.LockAsync(name, LockMode.NL); // masters it from here on
        }

        await PairsPerSecondAsync(rig[0].Space, names, 2 * duration); // for the tiered compiler
        return await PairsPerSecondAsync(rig[0].Space, names, duration);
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

        long[] done = await Task.WhenAll(names.Select(name => Task.Run(() => WorkAsync(name))));
        await using HeldLock behindAllUnlocks = await space.LockAsync(names[0], LockMode.EX);
        return Math.Round(done.Sum() / Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}

/// <summary>The in-memory link beside loopback TCP.</summary>
internal sealed record MemoryLinkReport(IReadOnlyList<MemoryLinkRow> Rows)
{
    public string ToText() => string.Concat(Rows.Select(row => string.Create(
        CultureInfo.InvariantCulture,
        $"memory    lock + unlock, {row.Callers,4} at once {row.InMemory,8:0}/s; over loopback TCP {row.Tcp,7:0}/s\n")));
}

/// <summary>Locks taken and released a second, by all callers together.</summary>
/// <param name="Callers">How many.</param>
/// <param name="InMemory">Over the in-memory link.</param>
/// <param name="Tcp">Over loopback.</param>
internal sealed record MemoryLinkRow(int Callers, double InMemory, double Tcp)
{
    public double Times => Math.Round(InMemory / Tcp, 2);
}
