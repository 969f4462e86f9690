using System.Diagnostics;
using Cluster.ConsensusNode.Load;

namespace Cluster.Benchmarks.Locks.Others;

/// <summary>Locks taken and given up, by one and by sixteen clients, on each service in turn.</summary>
internal static class OthersPart
{
    public const string Own = "cluster";

    private static readonly int[] s_clients = [1, 16];
    private static readonly Func<string, Task<ILockService?>>[] s_services =
        [OwnLocks.StartAsync, EtcdLocks.StartAsync, PostgresLocks.StartAsync, RedisLocks.StartAsync];

    public static async Task<IReadOnlyList<ServiceRow>> RunAsync(LocksOptions options, string folder, Action<ServiceRow> tell)
    {
        List<ServiceRow> rows = [];
        foreach (Func<string, Task<ILockService?>> start in s_services)
        {
            await using ILockService? service = await start(folder);
            if (service is null)
            {
                continue; // the script has said what is not installed
            }

            foreach (int count in s_clients)
            {
                rows.Add(await MeasureAsync(service, count, options.Each));
                tell(rows[^1]);
            }
        }

        return rows;
    }

    private static async Task<ServiceRow> MeasureAsync(ILockService service, int count, TimeSpan duration)
    {
        List<ILockClient> clients = [];
        try
        {
            for (int i = 0; i < count; i++)
            {
                clients.Add(await service.ConnectAsync((count * 100) + i));
            }

            await UseAsync(clients, duration / 2);
            long began = Stopwatch.GetTimestamp();
            LatencyHistogram latency = await UseAsync(clients, duration);
            return new ServiceRow(service.Name, count, Math.Round(latency.Count / Stopwatch.GetElapsedTime(began).TotalSeconds), latency.Summary);
        }
        finally
        {
            foreach (ILockClient client in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    private static async Task<LatencyHistogram> UseAsync(List<ILockClient> clients, TimeSpan duration)
    {
        long began = Stopwatch.GetTimestamp();
        async Task<LatencyHistogram> WorkAsync(ILockClient client)
        {
            LatencyHistogram latency = new();
            for (long start = began; Stopwatch.GetElapsedTime(began, start) < duration;)
            {
                await client.UseAsync();
                long end = Stopwatch.GetTimestamp();
                latency.Record(Stopwatch.GetElapsedTime(start, end).Ticks * 100);
                start = end;
            }

            return latency;
        }

        LatencyHistogram all = new();
        foreach (LatencyHistogram one in await Task.WhenAll(clients.Select(client => Task.Run(() => WorkAsync(client)))))
        {
            all.Add(one);
        }

        return all;
    }
}
