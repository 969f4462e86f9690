using System.Diagnostics;
using Cluster.Benchmarks.Detection;
using Cluster.Linux;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Disturbances of a node's CPU and disk. Each returns its measured <see cref="Effect"/>.</summary>
internal static class MachineFaults
{
    public static async Task<string> PauseAsync(Rig rig, int node, double seconds)
    {
        string daemon = $"/proc/{rig.DaemonOf(node)}";
        rig.Pause(node);
        Stopwatch clock = Stopwatch.StartNew();
        await rig.UntilAsync("the daemon to stop", () => ProcessStat.TryRead(daemon) is { State: 'T' });
        await rig.WaitAsync(seconds - clock.Elapsed.TotalSeconds);
        rig.Resume(node);
        return $"the daemon was stopped; SIGCONT after {clock.Elapsed.TotalSeconds:0.00} s";
    }

    public static async Task<string> StarveAsync(Rig rig, int loopsPerCore, double seconds)
    {
        using BusyCores busy = new(loopsPerCore);
        TimeSpan before = busy.CpuTime;
        Stopwatch clock = Stopwatch.StartNew();
        string grants = await rig.EndureAsync(seconds);
        double share = (busy.CpuTime - before) / clock.Elapsed;
        return Effect.Require(share > 0 && share < 2.0 / loopsPerCore, $"a loop got {100 * share:0.0} % of a core{grants}");
    }

    /// <summary>The leader loses its power. The others' syncs are slow until they have recovered.</summary>
    public static async Task<string> SlowSyncsAsync(Rig rig, int delayMs)
    {
        List<(Process Process, string Log)> tracers = [];
        try
        {
            foreach (int node in rig.Followers)
            {
                string thread = Directory.GetDirectories($"/proc/{rig.DaemonOf(node)}/task")
                    .Single(task => ProcessStat.TryRead(task) is { Name: "cluster log" });
                string log = Path.Combine(rig.Folder, $"syncs{node}");
                string delay = $"--inject=fsync,fdatasync:delay_enter={1000 * delayMs}";
                Process tracer = Process.Start(
                    "strace", ["-qq", "-o", log, "--trace=fsync,fdatasync", delay, "-p", Path.GetFileName(thread)]);
                tracers.Add((tracer, log));
                await rig.UntilAsync("strace", () => File.ReadLines($"{thread}/status").Contains($"TracerPid:\t{tracer.Id}"));
            }

            Stopwatch clock = Stopwatch.StartNew();
            rig.PowerOff(rig.Leader);
            await rig.RecoverAsync();
            int delayed = tracers.Min(tracer => File.ReadAllText(tracer.Log).AsSpan().Count("(DELAYED)"));
            return Effect.Require(delayed > 0, $"{delayed} slow syncs on each node in {clock.Elapsed.TotalSeconds:0.0} s");
        }
        finally
        {
            foreach ((Process tracer, _) in tracers)
            {
                tracer.Kill();
                tracer.Dispose();
            }
        }
    }
}
