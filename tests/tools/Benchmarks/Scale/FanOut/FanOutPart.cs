using System.Diagnostics;
using System.Globalization;
using Cluster.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>
/// Many subscribers of one daemon's events, as programs in other languages subscribe: server-sent events on the Unix socket. They live in a few processes of
/// their own, some thousand in each, so that the daemon's cost and theirs can be told apart.
/// </summary>
internal static class FanOutPart
{
    private const int Rounds = 20;

    /// <summary>Before the measurement: a daemon that has just started is still compiling what it uses.</summary>
    private const int WarmUpRounds = 20;

    private const int ReadersInAProcess = 5_000;
    private const ulong OtherDescriptors = 1_000;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_warmUpPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    public static async Task<FanOutReport> RunAsync(ScaleOptions options, string folder, Action<string> tell)
    {
        // The daemon inherits it.
        DescriptorLimit.Require((ulong)options.Subscribers + OtherDescriptors);
        await using LocalCluster cluster = await LocalCluster.StartAsync(
            new LocalClusterOptions
            {
                NodeCount = 1,
                Folder = Path.Combine(folder, "fan-out"),
                WithLockd = false,
                PlainLinks = true,
                BmcTrouble = BmcTrouble.Unreachable,
            },
            CancellationToken.None);
        NodeDefinition node = cluster.Nodes[0];
        await using BenchApi api = new(cluster);
        await api.UntilUpAsync();
        using CancellationTokenSource limit = new(s_limit);
        await using MembershipClient client = await MembershipClient.ConnectAsync(node.MembersSocket, limit.Token);
        List<ReaderProcess> readers = [];
        try
        {
            await SubscribeAsync(options, node, (await api.AskAsync(node)).Position, folder, readers, limit.Token);
            tell(string.Create(CultureInfo.InvariantCulture, $"{options.Subscribers} subscribers in {readers.Count} processes are connected; the daemon has {NodeMemory.Megabytes(node):0} MB"));
            await TellAsync(client, WarmUpRounds, s_warmUpPause, limit.Token);
            await Task.Delay(s_settle, limit.Token);

            int daemon = node.Power.FindProgram("clusterd") ?? throw new InvalidOperationException("the daemon does not run");
            FanOutPasses passes = await FanOutPasses.ReadAsync(api, node);
            double daemonSeconds = ThreadUsage.Read(daemon).Seconds;
            double readerSeconds = readers.Sum(reader => reader.Seconds);
            long began = Stopwatch.GetTimestamp();
            await TellAsync(client, Rounds, s_pause, limit.Token);
            double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
            await Task.Delay(s_settle, limit.Token); // for who is late
            daemonSeconds = ThreadUsage.Read(daemon).Seconds - daemonSeconds;
            readerSeconds = readers.Sum(reader => reader.Seconds) - readerSeconds;
            passes = (await FanOutPasses.ReadAsync(api, node)).Since(passes);
            double megabytes = NodeMemory.Megabytes(node);
            List<(int Downs, long[] Heard)> heard = [];
            foreach (ReaderProcess each in readers)
            {
                heard.AddRange((await each.EndAsync()).Select(reader => (reader.Downs, reader.Heard.Where(at => at >= began).ToArray())));
            }

            return Report(heard, readers.Count, seconds, daemonSeconds, readerSeconds, passes, megabytes, tell);
        }
        finally
        {
            readers.ForEach(reader => reader.Dispose());
        }
    }

    /// <summary>A member comes and goes: two events at once, or nearly, each time.</summary>
    private static async Task TellAsync(MembershipClient client, int rounds, TimeSpan pause, CancellationToken cancellation)
    {
        for (int round = 0; round < rounds; round++)
        {
            IGroupMembership stay = await client.JoinGroupAsync(new GroupJoinOptions("fan-out", "benchmark"), cancellation);
            await stay.LeaveAsync(cancellation);
            await Task.Delay(pause, cancellation);
        }
    }

    private static async Task SubscribeAsync(
        ScaleOptions options, NodeDefinition node, string after, string folder, List<ReaderProcess> readers, CancellationToken cancellation)
    {
        for (int left = options.Subscribers; left > 0; left -= ReadersInAProcess)
        {
            readers.Add(ReaderProcess.Start(
                node.ApiSocket, after, Math.Min(left, ReadersInAProcess), Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"readers-{readers.Count}"))));
        }

        foreach (ReaderProcess each in readers)
        {
            await each.UntilReadyAsync(cancellation);
        }
    }

    private static FanOutReport Report(
        List<(int Downs, long[] Heard)> readers,
        int processes,
        double seconds,
        double daemonSeconds,
        double readerSeconds,
        FanOutPasses passes,
        double megabytes,
        Action<string> tell)
    {
        int events = readers.Max(reader => reader.Heard.Length);
        List<double> ms = [];
        long missed = 0;
        for (int each = 0; each < events; each++)
        {
            long first = readers.Where(reader => reader.Heard.Length > each).Min(reader => reader.Heard[each]);
            ms.AddRange(readers.Where(reader => reader.Heard.Length > each).Select(reader => Stopwatch.GetElapsedTime(first, reader.Heard[each]).TotalMilliseconds));
            missed += readers.LongCount(reader => reader.Heard.Length <= each);
        }

        Spread delivery = Spread.Of(ms);
        double deliveries = Math.Max(1, delivery.Count);
        FanOutReport report = new(
            readers.Count,
            processes,
            events,
            Math.Round(events / seconds, 1),
            delivery,
            missed,
            passes,
            Math.Round(daemonSeconds * 1e6 / deliveries, 2),
            Math.Round(readerSeconds * 1e6 / deliveries, 2),
            Math.Round(megabytes, 1),
            readers.Max(reader => reader.Downs));
        tell(string.Create(
            CultureInfo.InvariantCulture,
            $"{events} events to {readers.Count} subscribers: p50 {delivery.P50Ms:0.0} ms, p99 {delivery.P99Ms:0.0} ms, worst {delivery.WorstMs:0.0} ms; {missed} missed; the daemon had {megabytes:0} MB"));
        tell(string.Create(
            CultureInfo.InvariantCulture,
            $"CPU time per delivery: daemon {report.DaemonUsPerDelivery:0.0} us, subscribers {report.ReadersUsPerDelivery:0.0} us; in the daemon {passes.Count} fan-outs of {passes.MeanMs:0.0} ms on average, none longer than {passes.AtMostMs:0} ms"));
        return report;
    }
}
