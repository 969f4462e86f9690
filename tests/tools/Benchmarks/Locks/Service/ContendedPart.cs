using System.Diagnostics;
using Cluster.Benchmarks.Etcd;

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
        if (await EtcdCluster.VersionAsync() is not { } version)
        {
            yield break;
        }

        using EtcdCluster etcd = await EtcdCluster.StartAsync(rig.Folder);
        using EtcdMutex first = new(etcd.LeaderPort, 0);
        using EtcdMutex second = new(etcd.LeaderPort, 1);
        using EtcdMutex third = new(etcd.LeaderPort, 2);
        EtcdMutex[] clients = [first, second, third];
        await Task.WhenAll(clients.Select(client => client.GrantLeasesAsync()));
        var unawaited = await MeasureAsync(options, client => clients[client].UseAsync(awaitsUnlock: false));
        var awaited = await MeasureAsync(options, client => clients[client].UseAsync(awaitsUnlock: true));
        (rate, share) = unawaited.Rate > awaited.Rate ? unawaited : awaited;
        yield return new(Part, $"one contended name, etcd {version}", rate, "pairs/s");
        yield return new(Part, "the least share of etcd's three clients", share, "%");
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
            await Task.Yield(); // A client whose calls end at once must not run before the others have begun.
            int count = 0;
            for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < 2 * options.Each; count++)
            {
                await use(client);
            }

            return count;
        }
    }
}
