using System.Globalization;
using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Report;
using Cluster.Benchmarks.Scale.FanOut;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Scale;

/// <summary><c>cluster-bench scale</c>: one part after the other, printed as they come.</summary>
internal static class ScaleBenchmark
{
    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(ScaleOptions options)
    {
        string folder = NamespaceLeftovers.MakeFolder();
        try
        {
            ScaleReport report = new() { Machine = MachineFacts.Read(folder, etcd: null, options.Quick) };
            report.Method.AddRange(s_method);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{report.Machine.Processor}, {report.Machine.Cores} cores, Linux {report.Machine.Kernel}, {report.Machine.Runtime}; load average {report.Machine.LoadAverage:0.0}{(options.Quick ? "\nquick run: the numbers mean nothing" : "")}"));
            await MeasureAsync(options, folder, report);
            ScaleTargets.Judge(report, options.Quick);
            Console.WriteLine();
            foreach (Verdict verdict in report.Verdicts)
            {
                Console.WriteLine($"{(verdict.Met ? "met    " : "NOT MET")}  {verdict.What}: {verdict.Measured} (target {verdict.Target})");
            }

            Console.WriteLine("\n" + string.Join('\n', report.Method.Select(line => $"- {line}")));
            if (options.JsonFile is { } file)
            {
                await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, ScaleJson.Default.ScaleReport));
            }

            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static readonly string[] s_method =
    [
        "memory: the daemon's core and engine, one each member, in one process; virtual clock, but each input costs its member the CPU time that it really took (garbage collection not counted); "
            + "a message takes 0.2 ms, a sync 1 ms; links, TLS and their codecs are not in it; five initial members, the others are listed by an operator and then start all at once",
        "fan-out: one daemon, the subscribers are readers of server-sent events on its Unix socket, some thousand in each of a few processes on the same CPUs; an event's time runs from the first "
            + "subscriber that has it; how long the daemon itself took to hand an event out is its own metric",
        "idle: three daemons on loopback, mutual TLS, a BMC each, no requests; CPU time of the process (proc_pid_stat) over a minute, of its threads by schedstat",
        "processes: daemons on loopback, plain links, wan profile, no BMCs; five bootstrap the cluster, the others join it, four starting at any time; as many as fit into seven tenths of the free memory",
    ];

    private static async Task MeasureAsync(ScaleOptions options, string folder, ScaleReport report)
    {
        if (options.Has("memory"))
        {
            report.Memory = new MemoryPart(options, Tell("memory")).Run();
        }

        if (options.Has("fan-out"))
        {
            report.FanOut = await FanOutPart.RunAsync(options, folder, Tell("fan-out"));
        }

        if (options.Has("processes"))
        {
            report.Processes = await ProcessesPart.RunAsync(options, folder, Tell("processes"));
        }

        if (options.Has("idle"))
        {
            report.Idle = await IdlePart.RunAsync(options.Profile, options.Quick, options.IdleTime, folder, Tell("idle"));
        }
    }

    private static Action<string> Tell(string part) => text => Console.WriteLine($"{part,-10} {text}");
}
