using System.Diagnostics;
using Cluster.Benchmarks.Locks.Rig;
using Cluster.Locks;
using Cluster.Locks.InProcess;

namespace Cluster.Benchmarks.Locks;

/// <summary>
/// How long a lock space stands still for a member's death, by the number of locks that have to find a new master: the dead member mastered them all.
/// </summary>
internal static class RecoveryPart
{
    private const int AtOnce = 4096;

    public static async Task<IReadOnlyList<RecoveryRow>> RunAsync(LocksOptions options, Action<RecoveryRow> tell)
    {
        List<RecoveryRow> rows = [];
        await MeasureAsync(options.Quick ? 100 : 10_000); // for the compiler
        foreach (int locks in options.Quick ? [100, 1000] : new[] { 1000, 10_000, 100_000, 1_000_000 })
        {
            rows.Add(await MeasureAsync(locks));
            tell(rows[^1]);
        }

        return rows;
    }

    private static async Task<RecoveryRow> MeasureAsync(int locks)
    {
        await using LockRig rig = await LockRig.StartAsync(3);
        RigMember victim = rig[2];
        LockSpace[] survivors = [rig[0].Space, rig[1].Space];
        string[] names = [.. Enumerable.Range(0, locks).Select(i => $"recovery-{i}")];
        await AllAsync(names, (name, _) => victim.Space.LockAsync(name, LockMode.NL).AsTask()); // masters it from now on
        await AllAsync(names, (name, i) => survivors[i % 2].LockAsync(name, LockMode.EX).AsTask());

        // Each survivor waits for something that only the death gives it.
        string[] wanted = ["wanted-0", "wanted-1"];
        await AllAsync(wanted, (name, _) => victim.Space.LockAsync(name, LockMode.EX).AsTask());
        Task[] waiting = [.. wanted.Select((name, i) => survivors[i].LockAsync(name, LockMode.EX).AsTask())];
        await rig.KillAsync(victim);
        GC.Collect();

        TimeSpan paused = GC.GetTotalPauseDuration();
        long began = Stopwatch.GetTimestamp();
        rig.ProveStopped(victim);
        await Task.WhenAll(waiting);
        TimeSpan took = Stopwatch.GetElapsedTime(began);
        paused = GC.GetTotalPauseDuration() - paused;
        return new RecoveryRow(locks, Math.Round(took.TotalMilliseconds, 2), Math.Round(paused.TotalMilliseconds, 2));
    }

    private static async Task AllAsync(string[] names, Func<string, int, Task> work)
    {
        for (int start = 0; start < names.Length; start += AtOnce)
        {
            await Task.WhenAll(Enumerable.Range(start, Math.Min(AtOnce, names.Length - start)).Select(i => work(names[i], i)));
        }
    }
}
