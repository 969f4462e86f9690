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

            return report.Errors.Count == 0 ? 0 : 1;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static readonly string[] s_method =
    [
        "memory: each member's core, engine, lock core and codecs in one process; virtual clock, but each input costs its member the CPU time that it really took (garbage collection not counted); "
            + "a message takes 0.2 ms, a sync 1 ms, a request to a fence device 50 ms; sockets and TLS are not in it; five initial members, the others are listed by an operator and then start all at once",
        "fan-out: one daemon, the subscribers are readers of server-sent events on its Unix socket, some thousand in each of a few processes on the same CPUs; an event's time runs from the first "
            + "subscriber that has it; how long the daemon itself took to hand an event out is its own metric",
        "idle: three daemons on loopback, mutual TLS, a BMC each, no requests; CPU time of the process (proc_pid_stat) over a minute, of its threads by schedstat",
        "processes: a network namespace and an IPMI BMC for each daemon, mutual TLS, wan with its default tolerance; a node dies "
            + "by hanging with its cable pulled; the kernel counts the packets; a phase includes the idle cost of its time",
        "rivals: the same without devices; Serf and corosync have their default timing and no encryption",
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
            await InNamespacesAsync(
                report, "processes", async print => report.Processes = await ProcessesPart.RunAsync(options, folder, print));
        }

        foreach ((string system, int size) in options.Has("rivals") ? RivalsPart.Runs(options) : [])
        {
            await InNamespacesAsync(report, $"{system} {size}", async print =>
            {
                if (await RivalsPart.RunAsync(system, size, options.Quick, folder, print) is { } row)
                {
                    report.Rivals.Add(row);
                }
            });
        }

        if (options.Has("idle"))
        {
            report.Idle = await IdlePart.RunAsync(options.Profile, options.Quick, options.IdleTime, folder, Tell("idle"));
        }
    }

    // These runs take minutes, so an error in one does not cost the figures of the others.
    private static async Task InNamespacesAsync(ScaleReport report, string name, Func<Action<string>, Task> run)
    {
        if (NamespaceNetwork.Missing is { } missing)
        {
            Tell(name)($"skipped: {missing}");
            return;
        }

        try
        {
            await run(Tell(name));
        }
        catch (Exception e)
        {
            report.Errors.Add($"{name}: {e.Message}");
            Tell(name)($"FAILED: {e}");
        }
    }

    private static Action<string> Tell(string part) => text => Console.WriteLine($"{part,-10} {text}");
}
