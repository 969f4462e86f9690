using System.Diagnostics;
using Cluster.Benchmarks.Locks.Service;
using Cluster.Locks;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks.Counts;

/// <summary>
/// Compares the processor time of builds. Their lockds share one core and take turns in short bursts, so that whatever else
/// slows the machine slows all alike. This build runs twice, which shows the error of the method.
/// </summary>
internal static class PairedPart
{
    private const int Burst = 100;

    public static async IAsyncEnumerable<Figure> NewNamesAsync(LocksOptions options, LockdRig own)
    {
        await using Sides sides = await Sides.StartAsync(options, own.Cluster);
        List<double>[] costs = [.. sides.Select(_ => new List<double>())];
        long taken = 0;

        // After the lead, a lockd forgets names as fast as it gets them.
        TimeSpan lead = options.Quick ? TimeSpan.Zero : TimeSpan.FromSeconds(11);
        long began = Stopwatch.GetTimestamp();
        while (costs[0].Count == 0 || Stopwatch.GetElapsedTime(began) < lead + (8 * options.Each))
        {
            bool counts = Stopwatch.GetElapsedTime(began) >= lead;
            foreach ((int at, LockdRig side) in sides.Index())
            {
                for (int pair = 0; pair < Burst; pair++)
                {
                    await ServiceParts.TimeAsync(side.Clients[0], $"order-{++taken}");
                }

                if (counts)
                {
                    costs[at].Add(side.CpuMicroseconds);
                }
            }
        }

        // From the end of one turn to the end of the next, so that the work of timers counts too.
        List<double> means = [.. costs.Select(each => (each[^1] - each[0]) / (Math.Max(each.Count - 1, 1) * Burst))];
        foreach (Figure figure in Compare("paired", "a new name", sides, means))
        {
            yield return figure;
        }
    }

    /// <summary>The third lockd masters locks that the first holds, and leaves.</summary>
    public static async IAsyncEnumerable<Figure> RemasteringAsync(LocksOptions options, LockdRig own)
    {
        await using Sides sides = await Sides.StartAsync(options, own.Cluster);
        int count = Math.Max(options.Resources / 10, 1);
        List<double>[] costs = [.. sides.Select(_ => new List<double>())];
        for (int round = 0; round < (options.Quick ? 1 : 5); round++)
        {
            foreach ((int at, LockdRig side) in sides.Index())
            {
                costs[at].Add(await RemasterAsync(side, $"{round}-", count) / count);
            }
        }

        // Single rounds stray far in both directions.
        foreach (Figure figure in Compare("remaster", "re-mastering a lock", sides, [.. costs.Select(Figure.Median)]))
        {
            yield return figure;
        }
    }

    private static async Task<double> RemasterAsync(LockdRig side, string prefix, int count)
    {
        await side.StartAsync();
        await using LockdClient holder = await LockdClient.ConnectAsync(side.Socket, side.Space);
        foreach (string[] names in Enumerable.Range(0, count).Select(each => prefix + each).Chunk(1000))
        {
            await Task.WhenAll(names.Select(name => side.Clients[2].LockAsync(name, LockMode.NL).AsTask()));
            await Task.WhenAll(names.Select(name => holder.LockAsync(name, LockMode.EX).AsTask()));
        }

        // Its locks go first, which is no part of the count.
        await side.Clients[2].DisposeAsync();
        double before = await CpuWhenIdleAsync(side);
        await side.StopLastAsync();
        return await CpuWhenIdleAsync(side) - before;
    }

    // Of the first two lockds. One may grant again while the other still works, and a collection may outlast both.
    private static async Task<double> CpuWhenIdleAsync(LockdRig side)
    {
        const int Looks = 100, PauseMs = 100, IdleMicroseconds = 10_000;
        double used = 0;
        for (int look = 0; look < Looks; look++)
        {
            double before = used;
            used = side.Lockds.Take(2).Sum(lockd => lockd.CpuMicroseconds);
            if (look > 0 && used - before < IdleMicroseconds)
            {
                break;
            }

            await Task.Delay(PauseMs);
        }

        return used;
    }

    private static IEnumerable<Figure> Compare(string part, string what, Sides sides, List<double> costs) =>
    [
        new(part, $"CPU time of all lockds for {what}", costs[0], "us"),
        .. sides.Index().Skip(1).Select(side => new Figure(
            part, $"that over {side.Item.Space}'s", costs[0] / Math.Max(costs[side.Index], double.Epsilon), "x")),
    ];

    private sealed class Sides : List<LockdRig>, IAsyncDisposable
    {
        public static async Task<Sides> StartAsync(LocksOptions options, LocalCluster cluster)
        {
            (string Name, string Program)[] builds = [("this", ProgramPaths.Lockd), ("itself", ProgramPaths.Lockd)];
            Sides sides = [];
            try
            {
                foreach ((string name, string program) in options.Former is { } former ? [.. builds, ("former", former)] : builds)
                {
                    sides.Add(new LockdRig(cluster, name) { Program = _ => ["taskset", "--cpu-list", "0", program] });
                    await sides[^1].StartAsync();
                }

                return sides;
            }
            catch
            {
                await sides.DisposeAsync();
                throw;
            }
        }

        public async ValueTask DisposeAsync() => await Task.WhenAll(this.Select(side => side.DisposeAsync().AsTask()));
    }
}
