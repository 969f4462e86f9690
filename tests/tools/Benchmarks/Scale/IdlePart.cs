using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Scale;

/// <summary>What daemons cost that have nothing to do but watch each other.</summary>
internal static class IdlePart
{
    private const int Nodes = 3;

    /// <summary>Until start-up's work is over: what was compiled in the background is in use, and the log's first files are prepared.</summary>
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan s_arrival = TimeSpan.FromMinutes(1);

    /// <param name="profile">The timing profile.</param>
    /// <param name="quick">Does not wait until start-up's work is over.</param>
    /// <param name="time">For how long they are watched.</param>
    /// <param name="folder">Where they live.</param>
    /// <param name="tell">Takes lines for people.</param>
    /// <param name="company">Who keeps them company meanwhile; null for nobody.</param>
    public static async Task<IdleReport> RunAsync(
        string profile, bool quick, TimeSpan time, string folder, Action<string> tell, Func<LocalCluster, IIdleCompany>? company = null)
    {
        await using LocalCluster cluster = await LocalCluster.StartAsync(
            new LocalClusterOptions { NodeCount = Nodes, Folder = Path.Combine(folder, "idle"), WithLockd = false, Timing = profile },
            CancellationToken.None);
        await using BenchApi api = new(cluster);
        await api.UntilUpAsync();
        using IIdleCompany? others = company?.Invoke(cluster);
        await (others?.RequireAsync(api, s_arrival) ?? Task.CompletedTask);
        await Task.Delay(quick ? s_settle / 10 : s_settle);
        ClusterDocument document = await api.AskAsync(cluster.Nodes[0]);
        int[] processes = [.. cluster.Nodes.Select(node => node.Power.FindProgram("clusterd")
            ?? throw new InvalidOperationException($"the daemon of {node.Name} does not run"))];

        long began = Stopwatch.GetTimestamp();
        ThreadUsage[] before = [.. processes.Select(ThreadUsage.Read)];
        await Task.Delay(time);
        ThreadUsage[] after = [.. processes.Select(ThreadUsage.Read)];
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await (others?.RequireAsync(api, TimeSpan.Zero) ?? Task.CompletedTask);

        List<IdleNodeReport> nodes = [];
        for (int i = 0; i < Nodes; i++)
        {
            NodeDefinition node = cluster.Nodes[i];
            bool leader = document.Nodes.Single(each => each.Name == node.Name).Leader;
            List<IdleThreadReport> threads = [.. Difference(before[i], after[i], seconds).OrderByDescending(thread => thread.Percent)];
            double percent = Math.Round((after[i].Seconds - before[i].Seconds) / seconds * 100, 2);
            nodes.Add(new IdleNodeReport(
                node.Name, leader, percent, Math.Round(NodeMemory.ResidentMegabytes(node), 1), Math.Round(NodeMemory.Megabytes(node), 1), threads));
            tell(string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Name} ({(leader ? "leader" : "follower")}): {percent:0.00} % of a core, {nodes[i].ResidentMb:0} MB resident ({nodes[i].ProportionalMb:0} MB with shared pages by share), {threads.Sum(thread => thread.WakesPerSecond):0} wake-ups a second"));
            tell("  " + string.Join(", ", threads.Where(thread => thread.Percent >= 0.01).Select(
                thread => string.Create(CultureInfo.InvariantCulture, $"{thread.Name} {thread.Percent:0.00} % {thread.WakesPerSecond:0}/s"))));
        }

        return new IdleReport(profile, Math.Round(seconds, 1), nodes);
    }

    private static IEnumerable<IdleThreadReport> Difference(ThreadUsage before, ThreadUsage after, double seconds)
    {
        foreach ((string name, ThreadUsage.Share share) in after.Threads)
        {
            ThreadUsage.Share used = share - before.Threads.GetValueOrDefault(name);
            yield return new IdleThreadReport(name, Math.Round(used.Seconds / seconds * 100, 3), Math.Round(used.Waits / seconds, 1));
        }
    }
}
