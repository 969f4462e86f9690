using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Benchmarks.Scale;
using Cluster.Benchmarks.Scale.FanOut;
using Cluster.Client;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Api;

/// <summary>Commits, alone and while many read the leader's events and ask it.</summary>
internal static class LoadPart
{
    private const int Nodes = 3;
    private const int Turns = 3;
    private const ulong OtherDescriptors = 1_000;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_clearing = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    public static async Task<LoadReport> RunAsync(ApiOptions options, string folder, Action<string> tell)
    {
        DescriptorLimit.Require((ulong)options.Streams + OtherDescriptors);
        await using LocalCluster cluster = await LocalCluster.StartAsync(
            new LocalClusterOptions { NodeCount = Nodes, Folder = Path.Combine(folder, "load"), WithLockd = false }, CancellationToken.None);
        await using BenchApi api = new(cluster);
        ClusterDocument document = await api.UntilUpAsync();
        NodeDefinition leader = cluster.Nodes.Single(node => document.Nodes.Single(each => each.Name == node.Name).Leader);
        using CancellationTokenSource limit = new(s_limit + (2 * Turns * options.PhaseTime));
        await using MembershipClient client = await MembershipClient.ConnectAsync(leader.MembersSocket, limit.Token);

        // Code is compiled while both are done for the first time.
        await CommitAsync(client, options.WarmUpTime, limit.Token);
        List<double> alone = [];
        List<double> beside = [];
        List<double> reads = [];
        double readingSeconds = 0;
        for (int turn = 0; turn <= Turns; turn++)
        {
            TimeSpan time = turn == 0 ? options.WarmUpTime : options.PhaseTime;
            List<double> quiet = await CommitAsync(client, time, limit.Token);
            string position = (await api.AskAsync(leader)).Position;
            using ReaderProcess streams = ReaderProcess.Start(leader.ApiSocket, position, options.Streams, Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"streams-{turn}")));
            await streams.UntilReadyAsync(limit.Token);
            using RequestLoad requests = new(leader, options.Reads);
            List<double> busy = await CommitAsync(client, time, limit.Token);
            (List<double> took, double seconds) = await requests.EndAsync();
            await streams.EndAsync();

            // While the daemon clears the streams away a commit is not alone, and slow ones there would flatter the ratio.
            await Task.Delay(s_clearing, limit.Token);
            if (turn > 0)
            {
                alone.AddRange(quiet);
                beside.AddRange(busy);
                reads.AddRange(took);
                readingSeconds += seconds;
            }
        }

        LoadReport report = new(options.Streams, Math.Round(reads.Count / readingSeconds, 1), Spread.Of(alone), Spread.Of(beside), Spread.Of(reads));
        tell(Text("commits alone", report.Alone));
        tell(Text(string.Create(CultureInfo.InvariantCulture, $"commits beside {report.Streams} streams and {report.ReadsPerSecond} reads/s"), report.Beside));
        tell(Text("the reads", report.Reads));
        return report;
    }

    /// <summary>A member comes and goes, each a commit.</summary>
    /// <returns>How long each took, in milliseconds.</returns>
    private static async Task<List<double>> CommitAsync(MembershipClient client, TimeSpan time, CancellationToken cancellation)
    {
        List<double> ms = [];
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < time;)
        {
            long asked = Stopwatch.GetTimestamp();
            IGroupMembership stay = await client.JoinGroupAsync(new GroupJoinOptions("bench-api", "benchmark"), cancellation);
            ms.Add(Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
            await Task.Delay(s_pause / 2, cancellation);
            asked = Stopwatch.GetTimestamp();
            await stay.LeaveAsync(cancellation);
            ms.Add(Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
            await Task.Delay(s_pause / 2, cancellation);
        }

        return ms;
    }

    private static string Text(string what, Spread spread) => string.Create(
        CultureInfo.InvariantCulture, $"{what}: p50 {spread.P50Ms} ms, p99 {spread.P99Ms} ms, worst {spread.WorstMs} ms ({spread.Count})");
}
