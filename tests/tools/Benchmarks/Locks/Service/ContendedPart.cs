using System.Diagnostics;
using Cluster.Benchmarks.Locks.Others;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>Three clients want one name: one at each lockd, or all at the leader of three members of etcd.</summary>
internal static class ContendedPart
{
    private const string Part = "contended";

    public static async IAsyncEnumerable<Figure> RunAsync(LocksOptions options, LockdRig rig)
    {
        (double rate, double share) = await MeasureAsync(options, client => ServiceParts.TimeAsync(rig.Clients[client], Part));
        yield return new(Part, "one contended name, lockd", rate, "pairs/s");
        yield return new(Part, "the least share of its three clients", share, "%", AtLeast: 25);
        await using ILockService? etcd = await EtcdLocks.StartAsync(rig.Folder, members: 3);
        if (etcd is null)
        {
            yield break;
        }

        await using ILockClient first = await etcd.ConnectAsync(0);
        await using ILockClient second = await etcd.ConnectAsync(0);
        await using ILockClient third = await etcd.ConnectAsync(0);
        ILockClient[] clients = [first, second, third];
        (rate, share) = await MeasureAsync(options, client => clients[client].UseAsync().AsTask());
        yield return new(Part, $"one contended name, {etcd.Name}", rate, "pairs/s");
        yield return new(Part, "the least share of its three clients", share, "%");
    }

    private static async Task<(double Rate, double LeastShare)> MeasureAsync(LocksOptions options, Func<int, Task> use)
    {
        await AllAsync(); // for the compiler
        long began = Stopwatch.GetTimestamp();
        int[] pairs = await AllAsync();
        return (pairs.Sum() / Stopwatch.GetElapsedTime(began).TotalSeconds, 100.0 * pairs.Min() / pairs.Sum());

        Task<int[]> AllAsync() => Task.WhenAll(Enumerable.Range(0, 3).Select(CountAsync)).WaitAsync(TimeSpan.FromMinutes(2));

        async Task<int> CountAsync(int client)
        {
            int count = 0;
            for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < 2 * options.Each; count++)
            {
                await use(client);
            }

            return count;
        }
    }
}
