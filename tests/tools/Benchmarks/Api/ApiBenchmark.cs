using System.Globalization;
using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Report;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Api;

/// <summary><c>cluster-bench api</c>: one part after the other, printed as they come.</summary>
internal static class ApiBenchmark
{
    private const double IdlePercent = 1;
    private const double ResidentMb = 128;
    private const double SlowerAtMost = 2;
    private const double LaterAtMostMs = 30;

    private static readonly string[] s_method =
    [
        "page: three daemons on loopback, mutual TLS, a BMC each; a real browser (chromium, headless) for each shows its page, whose event stream the daemon must count before and after; CPU time of the daemon's process over a minute, the browser's not counted",
        "load: a commit is a group join or leave through the leader's member socket, twenty a second, and an event that each stream receives; all streams and all requests are the leader's. "
            + "Phases without and with readers take turns, so that other work on this machine hits both alike",
        "fence: from just before the request until the first packet that reaches the BMC (a relay before ipmi_sim takes the time); the two kinds of request alternate. The target is running each time, so both wait until its lease has expired: "
            + "from the leader's event that the operation is open to its event that the target is down",
    ];

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(ApiOptions options)
    {
        using TemporaryFolder folder = new();
        ApiReport report = new() { Machine = MachineFacts.Read(folder.Path, etcd: null, options.Quick) };
        report.Method.AddRange(s_method);
        Console.Write(ReportText.Head(report.Machine));
        if (options.Has("page"))
        {
            report.Page = await PagePart.RunAsync(options, folder.Path, Tell("page"));
        }

        if (options.Has("load"))
        {
            report.Load = await LoadPart.RunAsync(options, folder.Path, Tell("load"));
        }

        if (options.Has("fence"))
        {
            report.Fence = await FencePart.RunAsync(options, folder.Path, Tell("fence"));
        }

        Judge(report);
        Console.WriteLine();
        foreach (Verdict verdict in report.Verdicts)
        {
            Console.WriteLine($"{(verdict.Met ? "met    " : "NOT MET")}  {verdict.What}: {verdict.Measured} (target {verdict.Target})");
        }

        Console.WriteLine("\n" + string.Join('\n', report.Method.Select(line => $"- {line}")));
        if (options.JsonFile is { } file)
        {
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, ApiReportJson.Default.ApiReport));
        }

        return 0;
    }

    private static void Judge(ApiReport report)
    {
        if (report.Page is { } page)
        {
            AtMost(report, "page open: processor, the worst daemon", page.Nodes.Max(node => node.Percent), IdlePercent, "% of a core");
            AtMost(report, "page open: memory, the worst daemon", page.Nodes.Max(node => node.ResidentMb), ResidentMb, "MB");
        }

        if (report.Load is { } load)
        {
            AtMost(report, "commit p99 beside the readers, of that alone", Math.Round(load.Beside.P99Ms / load.Alone.P99Ms, 2), SlowerAtMost, "x");
        }

        if (report.Fence is { } fence)
        {
            AtMost(report, "fence by REST on a follower, later than on the leader's socket (medians, without the wait for the lease)", Math.Round(fence.FollowerWay.P50Ms - fence.LeaderWay.P50Ms, 2), LaterAtMostMs, "ms");
        }
    }

    private static void AtMost(ApiReport report, string what, double measured, double target, string unit) => report.Verdicts.Add(new Verdict(
        what, string.Create(CultureInfo.InvariantCulture, $"at most {target} {unit}"), string.Create(CultureInfo.InvariantCulture, $"{measured} {unit}"), measured <= target));

    private static Action<string> Tell(string part) => text => Console.WriteLine($"{part,-6} {text}");
}
