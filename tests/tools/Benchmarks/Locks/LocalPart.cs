using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Benchmarks.Locks.Rig;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks;

/// <summary>Locks on the local master, in a lock space of two members.</summary>
internal static class LocalPart
{
    public static async Task<LocalReport> RunAsync(LocksOptions options)
    {
        await using LockRig rig = await LockRig.StartAsync(2);
        LockSpace space = rig[0].Space;
        ResourceName[] names = [.. Enumerable.Range(0, 2).Select(i => ResourceName.Create($"local-{i}"))];
        foreach (ResourceName name in names)
        {
            await Eventually.Holds(() => TryUse(space, name), "a resource of the member's own");
        }

        OperationCost quick = OperationCost.Measure(options.Each, times => Use(space, names[0], times));
        OperationCost convert = OperationCost.Measure(options.Each, times => Convert(space, names[0], times));
        double alone = PerSecond(options.Each, [() => Use(space, names[0], 1000)]);
        double together = PerSecond(options.Each, [() => Use(space, names[0], 1000), () => Use(space, names[1], 1000)]);

        double machine = PerSecond(options.Each / 2, [Count, Count]) / PerSecond(options.Each / 2, [Count]);

        await UseFullAsync(space, "full", 1); // masters it from here on
        OperationCost.Measure(options.Each, times => UseFullAsync(space, "full", times)); // for the tiered compiler
        OperationCost full = OperationCost.Measure(options.Each, times => UseFullAsync(space, "full", times));
        HeldLock held = await space.LockAsync("full", LockMode.PR);
        OperationCost fullConvert = OperationCost.Measure(options.Each, times => ConvertFullAsync(held, times));
        await held.UnlockAsync();

        ConcurrentDictionary<string, object> dictionary = new();
        OperationCost table = OperationCost.Measure(options.Each, times => AddAndRemove(dictionary, times));
        return new LocalReport(quick, convert, alone, together, Math.Round(machine, 2), full, fullConvert, table);
    }

    private static bool TryUse(LockSpace space, ResourceName name)
    {
        bool isTaken = space.TryLock(name, LockMode.EX, out QuickLock held);
        if (isTaken)
        {
            held.Unlock();
        }

        return isTaken;
    }

    private static Task Use(LockSpace space, ResourceName name, int times)
    {
        for (int i = 0; i < times; i++)
        {
            if (!space.TryLock(name, LockMode.EX, out QuickLock held))
            {
                throw new InvalidOperationException("an uncontended lock was refused");
            }

            held.Unlock();
        }

        return Task.CompletedTask;
    }

    // Each counts as one: PR to EX, and back.
    private static Task Convert(LockSpace space, ResourceName name, int times)
    {
        if (!space.TryLock(name, LockMode.PR, out QuickLock held))
        {
            throw new InvalidOperationException("an uncontended lock was refused");
        }

        for (int i = 0; i < times; i += 2)
        {
            if (!held.TryConvert(LockMode.EX) || !held.TryConvert(LockMode.PR))
            {
                throw new InvalidOperationException("an uncontended conversion was refused");
            }
        }

        held.Unlock();
        return Task.CompletedTask;
    }

    private static async Task UseFullAsync(LockSpace space, string name, int times)
    {
        for (int i = 0; i < times; i++)
        {
            HeldLock held = await space.LockAsync(name, LockMode.EX);
            await held.UnlockAsync();
        }
    }

    private static async Task ConvertFullAsync(HeldLock held, int times)
    {
        for (int i = 0; i < times; i += 2)
        {
            await held.ConvertAsync(LockMode.EX);
            await held.ConvertAsync(LockMode.PR);
        }
    }

    private static Task AddAndRemove(ConcurrentDictionary<string, object> dictionary, int times)
    {
        for (int i = 0; i < times; i++)
        {
            dictionary.TryAdd("local", dictionary);
            dictionary.TryRemove("local", out _);
        }

        return Task.CompletedTask;
    }

    // Work that shares nothing at all: how much two threads do on this machine at best.
    private static Task Count()
    {
        ulong state = 1;
        for (int i = 0; i < 100_000; i++)
        {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
        }

        return state == 0 ? throw new InvalidOperationException("xorshift never reaches zero") : Task.CompletedTask;
    }

    private static double PerSecond(TimeSpan duration, Func<Task>[] thousands)
    {
        long done = 0;
        long began = Stopwatch.GetTimestamp();
        Thread[] threads =
        [
            .. thousands.Select(thousand => new Thread(() =>
            {
                long own = 0;
                for (; Stopwatch.GetElapsedTime(began) < duration; own += 1000)
                {
                    thousand();
                }

                Interlocked.Add(ref done, own);
            })),
        ];
        Array.ForEach(threads, thread => thread.Start());
        Array.ForEach(threads, thread => thread.Join());
        return Math.Round(done / Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
