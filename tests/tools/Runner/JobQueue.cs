using System.Diagnostics;

namespace Cluster.Tests.Runner;

/// <summary>Starts each job, in the given order, as soon as the running ones leave room for it.</summary>
internal static class JobQueue
{
    // Each suite runs a test on every core, but most tests wait much of their time.
    private const int MaxShared = 3;
    private const int MaxCpuBound = 2;

    /// <summary>No job joins so many runnable threads. Fewer would leave cores idle whenever a test waits.</summary>
    private static readonly double s_maxLoad = 1.75 * Environment.ProcessorCount;

    /// <summary>For so long a suite may still be looking for its tests, on one thread.</summary>
    private static readonly TimeSpan s_startUp = TimeSpan.FromSeconds(6);

    public static async Task RunAsync(IEnumerable<Job> jobs, Func<Job, Task> run)
    {
        List<Job> waiting = [.. jobs];
        Dictionary<Task, (Demand Demand, long Started)> running = [];
        OwnLoad? load = null;
        while (waiting.Count + running.Count > 0)
        {
            List<Job> fitting = waiting.FindAll(job => Fits(job.Demand, [.. running.Values.Select(each => each.Demand)]));
            if (fitting.Find(job => running.Count == 0 || LoadFor(job.Demand) < s_maxLoad) is { } next)
            {
                waiting.Remove(next);
                running.Add(Task.Run(() => run(next)), (next.Demand, Stopwatch.GetTimestamp()));
                load = null;
                continue;
            }

            Task<OwnLoad>[] measuring = fitting.Count > 0 ? [OwnLoad.MeasureAsync()] : [];
            Task ended = await Task.WhenAny([.. running.Keys, .. measuring]);
            await ended;
            load = running.Remove(ended) ? null : await measuring[0];
        }

        // CPU-bound jobs give way, so they keep only each other waiting. Null if the load has to be measured again.
        double? LoadFor(Demand demand)
        {
            bool countsAll = demand == Demand.CpuBound;
            int starting = running.Values.Count(
                job => (countsAll || job.Demand != Demand.CpuBound) && Stopwatch.GetElapsedTime(job.Started) < s_startUp);
            return (countsAll ? load?.All : load?.AtOwnPriority) + (starting * (Environment.ProcessorCount - 1));
        }
    }

    private static bool Fits(Demand demand, List<Demand> running) => demand == Demand.Exclusive
        ? running.Count == 0
        : !running.Contains(Demand.Exclusive)
            && running.Count(other => other == demand) < (demand == Demand.CpuBound ? MaxCpuBound : MaxShared);
}
