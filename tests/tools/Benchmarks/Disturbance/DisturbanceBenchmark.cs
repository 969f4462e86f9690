using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Detection;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary><c>cluster-bench disturbance</c>: L5 on real processes, beside corosync.</summary>
internal static class DisturbanceBenchmark
{
    private static readonly string[] s_method =
    [
        "each row has a new cluster in network namespaces; clusters run side by side, except in the parts cpu and failover",
        "cluster: TLS, real syncs and simulated BMCs; in both lock managers each node holds a lock for which the others wait",
        "cluster survives if no healthy node loses its power, its incarnation or a lock, and all are granted locks again",
        "corosync: knet without encryption, default timers, no fencing and no locks; its leader is the ring's representative",
        "corosync survives if no quorate membership lacks a healthy node, which a cluster manager would fence",
        "failover: our time ends when both managers have granted the node's locks, corosync's when one survivor misses the node",
    ];

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(DisturbanceOptions options)
    {
        if (NamespaceNetwork.Missing is { } missing)
        {
            throw new InvalidOperationException(missing);
        }

        // Calls of ip and nft block a thread each, which must not delay the end of another cluster's pause.
        ThreadPool.SetMinThreads(Environment.ProcessorCount + (4 * options.Parallel), 1);
        DisturbanceReport report = new()
        {
            Machine = MachineFacts.Read(Path.GetTempPath(), etcd: null, options.Quick),
            Corosync = options.Has(DisturbanceOptions.Theirs) ? await CorosyncRig.VersionAsync() : null,
            Method = s_method,
        };
        Console.Write(DetectionText.Head(report.Machine, report.Corosync));
        if (!await MeasureAsync(options, report))
        {
            return 1;
        }

        report.Verdicts.AddRange(DisturbanceTargets.Judge(report, Scenario.Table(options)));
        Console.Write(DetectionText.Tail(report.Verdicts, report.Method));
        report.Failures.ForEach(failure => Console.Error.WriteLine($"cluster-bench: not measured: {failure}"));
        if (options.JsonFile is { } file)
        {
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, DisturbanceJson.Default.DisturbanceReport));
        }

        return report.Failures.Count == 0 ? 0 : 1;
    }

    /// <returns>False if a signal has ended the run. The exit waits until the namespaces and cgroups are removed.</returns>
    private static async Task<bool> MeasureAsync(DisturbanceOptions options, DisturbanceReport report)
    {
        using CancellationTokenSource stop = new();
        using DisturbanceRun run = new(options, report, stop.Token);
        Task running = run.RunAsync();
        void Stop(object? sender, EventArgs arguments)
        {
            stop.Cancel();
            running.Wait(TimeSpan.FromMinutes(1));
        }

        AppDomain.CurrentDomain.ProcessExit += Stop;
        await running;
        AppDomain.CurrentDomain.ProcessExit -= Stop;
        return !stop.IsCancellationRequested;
    }
}
