using System.Diagnostics;
using Cluster.Benchmarks.Locks.Rig;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;

namespace Cluster.Benchmarks.Locks;

/// <summary>What each operation costs on average while 10,000 locks are taken, one after the other: the only table of its kind that was published.</summary>
internal static class TablePart
{
    private const int Locks = 10_000;

    public static async Task<IReadOnlyList<TableRow>> RunAsync(LocksOptions options)
    {
        // Once for the compiler.
        await MeasureAsync(options.Quick ? 100 : Locks);
        return await MeasureAsync(options.Quick ? 1000 : Locks);
    }

    private static async Task<IReadOnlyList<TableRow>> MeasureAsync(int locks)
    {
        string[] names = [.. Enumerable.Range(0, locks).Select(i => $"table-{i}")];
        List<HeldLock> held = [];
        List<TableRow> rows = [];
        await using (LockRig alone = await LockRig.StartAsync(1))
        {
            rows.Add(new TableRow("new lock, local", 32, await EachUsAsync(names, async name => held.Add(await alone[0].Space.LockAsync(name, LockMode.PR)))));
            rows.Add(new TableRow("conversion up, local", 6.2, await EachUsAsync(held, one => one.ConvertAsync(LockMode.EX))));
        }

        await using LockRig rig = await LockRig.StartAsync(3);
        foreach (string name in names)
        {
            await rig[1].Space.LockAsync(name, LockMode.NL); // masters it from now on
        }

        held.Clear();
        LockSpace space = rig[0].Space;
        rows.Add(new TableRow("new lock, another member's", 380, await EachUsAsync(names, async name => held.Add(await space.LockAsync(name, LockMode.NL)))));
        rows.Add(new TableRow("conversion up, another member's", 250, await EachUsAsync(held, one => one.ConvertAsync(LockMode.EX))));
        rows.Add(new TableRow("conversion down, another member's", 58, await EachUsAsync(held, one => one.ConvertAsync(LockMode.NL))));
        return rows;
    }

    private static async Task<double> EachUsAsync<T>(IReadOnlyCollection<T> all, Func<T, ValueTask> work)
    {
        GC.Collect();
        long began = Stopwatch.GetTimestamp();
        foreach (T one in all)
        {
            await work(one);
        }

        return Math.Round(Stopwatch.GetElapsedTime(began).TotalMicroseconds / all.Count, 2);
    }
}
