using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using Cluster.Benchmarks.Locks.Others;
using Cluster.ConsensusNode.Load;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// One client in a process of its own. Each line of input is an order, <c>KIND KEY FROM UNTIL ADDRESS</c>, and is answered with
/// <c>PAIRS P50 P99 COMPILED</c>, the last being the methods that were compiled meanwhile. The times are readings of the
/// machine's monotonic clock, so all clients count in the same interval.
/// </summary>
internal static class ClientProgram
{
    public const string Command = "lock-client";

    /// <summary>Runs until its input ends.</summary>
    public static async Task<int> RunAsync()
    {
        Dictionary<long, ILockClient> clients = [];
        LatencyHistogram latency = new();
        while (Console.ReadLine()?.Split(' ', 5) is [string kind, string keyText, string from, string until, string address])
        {
            long key = Number(keyText);
            if (!clients.TryGetValue(key, out ILockClient? client))
            {
                clients.Add(key, client = await SocketClients.ConnectAsync(Enum.Parse<ClientKind>(kind), address, key));
            }

            long known = JitInfo.GetCompiledMethodCount();
            await UseAsync(client, Number(from), Number(until), latency);
            LatencySummary summary = latency.Summary;
            long compiled = JitInfo.GetCompiledMethodCount() - known;
            Console.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"{latency.Count} {summary.P50Us} {summary.P99Us} {compiled}"));
        }

        foreach (ILockClient client in clients.Values)
        {
            await client.DisposeAsync();
        }

        return 0;
    }

    // It works from the order on, so that it is warm and all others are under way when it begins to count.
    private static async Task UseAsync(ILockClient client, long from, long until, LatencyHistogram latency)
    {
        latency.Clear();
        for (long start = Stopwatch.GetTimestamp(); start < until;)
        {
            await client.UseAsync();
            long end = Stopwatch.GetTimestamp();
            if (end >= from && end < until)
            {
                latency.Record(Stopwatch.GetElapsedTime(start, end).Ticks * 100);
            }

            start = end;
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
