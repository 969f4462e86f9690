using System.Diagnostics;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>What idle clients pay, and what they cost.</summary>
internal static class IdleParts
{
    public static async IAsyncEnumerable<Figure> PauseAsync(LocksOptions options, LockdRig rig)
    {
        List<double> soon = [], late = [];
        await ServiceParts.TimeAsync(rig.Clients[0], "job");
        for (int round = 0; round < (options.Quick ? 1 : 15); round++)
        {
            await Task.Delay(200);
            soon.Add(await ServiceParts.TimeAsync(rig.Clients[0], "job"));
            await Task.Delay(1200);
            late.Add(await ServiceParts.TimeAsync(rig.Clients[0], "job"));
        }

        yield return new("pause", "a lock after 0.2 s", 1000 * Figure.Median(soon), "us");
        yield return new("pause", "a lock after 1.2 s, over that", Figure.Median(late) / Figure.Median(soon), "x", 1.5);
    }

    public static async IAsyncEnumerable<Figure> HoldersAsync(LocksOptions options, LockdRig rig)
    {
        yield return new("holders", "an idle lockd without holders", await CpuAsync(options, rig.First), "% of a core");
        if (Programs.Find("python3") is not { } python)
        {
            Console.WriteLine("holders   python3 is not installed, so there are no holders to measure");
            yield break;
        }

        int count = options.Quick ? 10 : 1000;
        string script = Path.Combine(RepositoryLayout.Root, "tests/tools/Benchmarks/Locks/Service/holders.py");
        using Child holders = await Child.StartAsync(python, script, rig.Socket, LocalCluster.UserSpaceSpace, $"{count}");
        yield return new("holders", $"an idle lockd with {count} holders", await CpuAsync(options, rig.First), "% of a core", 1);
        yield return new("holders", "its resident memory", rig.First.ReadUsage().Megabytes, "MB");
    }

    private static async Task<double> CpuAsync(LocksOptions options, Child lockd)
    {
        await Task.Delay(options.Each);
        (long began, TimeSpan before) = (Stopwatch.GetTimestamp(), lockd.ReadUsage().Cpu);
        await Task.Delay(options.Quick ? 200 : 20_000);
        return 100 * ((lockd.ReadUsage().Cpu - before) / Stopwatch.GetElapsedTime(began));
    }
}
