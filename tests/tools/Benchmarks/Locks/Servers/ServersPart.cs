using System.Diagnostics;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// Each lockd of a real cluster, beside Redis and PostgreSQL. The servers take turns in short rounds, so that a change of the
/// machine's speed hits all alike, and the median round counts.
/// </summary>
internal static class ServersPart
{
    public const string Method =
        "lockd: three daemons and three lockds; client processes with a Unix socket and a lock of their own each, no cache; each "
        + "node's clients use their own names, so their lockd masters them; lockd's unlock has no answer, Redis is measured with "
        + "and without waiting for that of DEL; the clients of Redis and PostgreSQL block; the median of three rounds; "
        + "new names: lockd in its steady state, in which it also forgets a name for each lock, and Redis before and after it";

    private static readonly TimeSpan s_startLimit = TimeSpan.FromMinutes(1);

    public static async Task<IReadOnlyList<ServerRow>> RunAsync(LocksOptions options, string parent)
    {
        string folder = Directory.CreateDirectory(Path.Combine(parent, "servers")).FullName;
        LocalClusterOptions nodes = new() { Folder = folder, WithFenceDevices = false, BmcTrouble = BmcTrouble.Unreachable };
        await using LocalCluster cluster = await LocalCluster.StartAsync(nodes, CancellationToken.None);
        await using RedisLocks? redis = (RedisLocks?)await RedisLocks.StartAsync(folder);
        await using PostgresLocks? postgres = (PostgresLocks?)await PostgresLocks.StartAsync(folder);
        int[] counts = [1, options.Quick ? 2 : 16];
        using ClientProcesses clients = new(counts[^1]);
        List<ClientTarget> targets = [];
        foreach (NodeDefinition node in cluster.Nodes)
        {
            await UntilGrantingAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, cluster.Nodes.Count);
            targets.Add(new ClientTarget($"lockd on {node.Name}", ClientKind.Lockd, node.LockdSocket));
        }

        if (redis is not null)
        {
            targets.Add(new ClientTarget(redis.Name, ClientKind.Redis, redis.UnixSocket));
            targets.Add(new ClientTarget($"{redis.Name}, DEL not awaited", ClientKind.RedisUnawaited, redis.UnixSocket));
        }

        if (postgres is not null)
        {
            await (await postgres.ConnectAsync(0)).DisposeAsync(); // waits until it is ready
            targets.Add(new ClientTarget(postgres.Name, ClientKind.Postgres, postgres.ByUnixSocket));
        }

        // Sixteen compilers on few cores need long, and would be measured in place of the servers.
        foreach (ClientTarget target in targets)
        {
            await clients.WarmUpAsync(target, options.Each, options.Quick ? 2 : 20);
        }

        Task<ServerRow> MeasureAsync(ClientTarget target, int count) =>
            clients.MeasureAsync(target, count, options.Each / 14, options.Quick ? options.Each : options.Each / 4);
        List<ServerRow> rounds = [];
        for (int round = 0; round < (options.Quick ? 1 : 3); round++)
        {
            foreach ((int count, ClientTarget target) in counts.SelectMany(count => targets.Select(target => (count, target))))
            {
                rounds.Add(await MeasureAsync(target, count));
            }
        }

        List<ServerRow> newNames = await NewNameRounds.RunAsync(options, clients, counts, targets);
        newNames.AddRange(await PythonRounds.RunAsync(options, cluster.Nodes[0].LockdSocket, redis?.UnixSocket));
        return [.. Medians(newNames), .. Medians(rounds)];
    }

    private static IEnumerable<ServerRow> Medians(List<ServerRow> rounds) => rounds
        .GroupBy(row => (row.Server, row.Clients))
        .Select(same => same.OrderBy(row => row.PairsPerSecond).ElementAt(same.Count() / 2))
        .OrderBy(row => row.Clients);

    public static async Task UntilGrantingAsync(string socket, string space, int members)
    {
        long began = Stopwatch.GetTimestamp();
        string problem = "";
        while (Stopwatch.GetElapsedTime(began) < s_startLimit)
        {
            try
            {
                await using LockdClient client = await LockdClient.ConnectAsync(socket, space);
                LockSpaceStatus status = await client.GetStatusAsync();
                if (status.State == LockSpaceState.Granting && status.Members == members)
                {
                    return;
                }

                problem = $"it has {status.Members} members and waits for '{status.WaitsFor}'";
            }
            catch (Exception e) when (e is LockdConnectException or LockException)
            {
                problem = e.Message;
            }

            await Task.Delay(100);
        }

        throw new TimeoutException($"the lockd of {socket} did not grant within a minute: {problem}");
    }
}
