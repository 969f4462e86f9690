namespace Cluster.Tests.Runner;

/// <summary>Starts each job, in the given order, as soon as the running ones leave room for it.</summary>
internal static class JobQueue
{
    // Each suite runs a test on every core, but most tests wait much of their time.
    private const int MaxShared = 3;
    private const int MaxCpuBound = 2;

    public static async Task RunAsync(IEnumerable<Job> jobs, Func<Job, Task> run)
    {
        List<Job> waiting = [.. jobs];
        Dictionary<Task, Demand> running = [];
        while (waiting.Count + running.Count > 0)
        {
            if (waiting.FindIndex(job => Fits(job.Demand, [.. running.Values])) is >= 0 and var next)
            {
                Job job = waiting[next];
                waiting.RemoveAt(next);
                running.Add(Task.Run(() => run(job)), job.Demand);
            }
            else
            {
                Task ended = await Task.WhenAny(running.Keys);
                running.Remove(ended);
                await ended;
            }
        }
    }

    private static bool Fits(Demand demand, List<Demand> running) => demand == Demand.Exclusive
        ? running.Count == 0
        : !running.Contains(Demand.Exclusive)
            && running.Count(other => other == demand) < (demand == Demand.CpuBound ? MaxCpuBound : MaxShared);
}
