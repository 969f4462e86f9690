using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Benchmarks.Locks.Deaths;

/// <summary>Many members with many locks, of which one dies every second.</summary>
internal static class DeathsPart
{
    // Of all users, in a second.
    private const int Operations = 20_000;
    private const int OperationsWhileStopped = 2_000;

    public static DeathsReport Run(LocksOptions options)
    {
        double tableBytes = TableBytes(options.Resources);
        ResourceName[] names = Names(options.Resources);
        GrantJudge judge = new(options.Resources);
        LockSpaceMutations mutations = options.Mutant ? LockSpaceMutations.RecoverAtStop : LockSpaceMutations.None;
        MemorySpace space = new(options.Members, names, judge, mutations, options.Seed);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        space.LockAll();
        double totalBytes = ((double)(GC.GetTotalMemory(forceFullCollection: true) - before) / options.Resources) + NameBytes(names);

        TimeSpan cpu = Environment.CpuUsage.TotalTime;
        for (int death = 0; death < options.Deaths; death++)
        {
            space.Live(Operations - OperationsWhileStopped);
            space.Replace(OperationsWhileStopped);
        }

        cpu = Environment.CpuUsage.TotalTime - cpu;
        (long held, long mastered) = space.Locks;
        return new DeathsReport(
            options.Members,
            options.Resources,
            options.Deaths,
            judge.Grants,
            judge.Violations,
            Math.Abs(held - mastered),
            Math.Round(tableBytes),
            Math.Round(totalBytes),
            Math.Round(cpu.TotalMilliseconds / options.Deaths));
    }

    private static ResourceName[] Names(int count) => [.. Enumerable.Range(0, count).Select(i => ResourceName.Create($"inode/{i}"))];

    private static double TableBytes(int locks)
    {
        LockTable table = new();
        table.StartGeneration(new Generation(1));
        long before = GC.GetTotalMemory(forceFullCollection: true);
        for (int i = 0; i < locks; i++)
        {
            table.Request(ResourceName.Create($"inode/{i}"), new LockId(new MemberId(1), (ulong)i + 1), LockMode.EX, LockFlags.None, 1);
            table.Completions.Clear();
        }

        double each = (double)(GC.GetTotalMemory(forceFullCollection: true) - before) / locks;
        GC.KeepAlive(table);
        return each;
    }

    // A string: two words, its length, its characters and their end, in whole words.
    private static double NameBytes(ResourceName[] names) => names.Average(name => (8 + 8 + 4 + (2 * (name.Text.Length + 1)) + 7) & ~7);
}
