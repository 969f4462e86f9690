using System.Globalization;
using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Report;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Kernel;

/// <summary><c>cluster-bench kernel</c>: the kernel's lock manager on this membership and on corosync.</summary>
internal static class KernelBenchmark
{
    private const double FailoverTarget = 3;
    private const double PingPongTarget = 2;

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(KernelOptions options)
    {
        if (GuestImage.Missing(options.Kernel) is { } missing)
        {
            throw new InvalidOperationException(missing);
        }

        KernelReport report = new()
        {
            Machine = MachineFacts.Read(Path.GetTempPath(), etcd: null, options.Quick),
            GuestKernel = options.Kernel,
        };
        report.Method.AddRange(Method(options));
        Console.Write(ReportText.Head(report.Machine).Replace("; etcd is left out", "", StringComparison.Ordinal));
        Console.WriteLine("\n           ping_pong, locks/s on         kill to flock granted, ms");
        Console.WriteLine("system      1 node  2 nodes  3 nodes      median  each");
        foreach (string system in options.Systems)
        {
            using TemporaryFolder folder = new();
            KernelRow row = await KernelRig.MeasureAsync(system, folder.Path, options);
            report.Systems.Add(row);
            string rates = string.Concat(row.PingPongPerSecond.Select(rate => Inv($"{rate,9:0}")));
            string each = string.Join(' ', row.FailoverMs.Select(ms => Inv($"{ms:0}")));
            Console.WriteLine(Inv($"{system,-9}{rates}{row.MedianFailoverMs,12:0}  {each}  (timing: {row.Timing})"));
        }

        report.Verdicts.AddRange(Judge(report));
        Console.WriteLine();
        foreach (Verdict verdict in report.Verdicts)
        {
            string mark = verdict.Met ? "met    " : "NOT MET";
            Console.WriteLine($"{mark}  {verdict.What}: {verdict.Measured} (target {verdict.Target})");
        }

        Console.WriteLine(string.Concat(report.Method.Select(line => $"\n- {line}")));
        if (options.JsonFile is { } file)
        {
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, KernelJson.Default.KernelReport));
        }

        return 0;
    }

    private static IEnumerable<Verdict> Judge(KernelReport report)
    {
        if (report.Systems.Find(row => row.System == KernelOptions.Ours) is not { } ours)
        {
            yield break;
        }

        yield return new Verdict(
            $"live guests declared down with timing {ours.Timing}",
            "0",
            Inv($"{ours.FalseDowns} in {ours.ObservedSeconds:0} s"),
            ours.FalseDowns == 0);
        if (report.Systems.Find(row => row.System == KernelOptions.Theirs) is not { } theirs)
        {
            yield break;
        }

        yield return Ratio("kill to flock granted", theirs.MedianFailoverMs / ours.MedianFailoverMs, FailoverTarget);
        foreach ((int at, double rate) in ours.PingPongPerSecond.Index())
        {
            yield return Ratio($"ping_pong on {at + 1} of 3 nodes", rate / theirs.PingPongPerSecond[at], PingPongTarget);
        }
    }

    private static Verdict Ratio(string what, double ratio, double target) =>
        new($"{what}, beside dlm_controld", Inv($">= {target:0} x faster"), Inv($"{ratio:0.0} x"), ratio >= target);

    private static string[] Method(KernelOptions options) =>
    [
        $"three emulated guests with Linux {options.Kernel} and GFS2; one system at a time, with the same image and BMCs",
        "corosync and dlm_controld have their default timers, and fence with ipmitool: off, then status",
        "dlm_controld's plock_ownership is off, its default, so even one node's POSIX locks go through corosync",
        $"ping_pong without -rw; its own figures over {options.Seconds} s after a warm-up, summed over the nodes",
        "QEMU gets SIGKILL, for both systems more than 30 s after the last join, which is dlm_controld's post-join delay",
        "the leader (corosync: the lowest node) and another node are killed in turn, the leader first",
        "the host's clock runs until it reads the waiter's output; it looks every 5 ms",
    ];

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
