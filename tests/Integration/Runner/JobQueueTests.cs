using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Tests.Support;
using JobResult = Cluster.Tests.Runner.TestResult;

namespace Cluster.Integration.Tests.Runner;

/// <summary>The queue with real load, which has the lowest priority and so disturbs no other test.</summary>
public sealed class JobQueueTests
{
    [Fact]
    public async Task A_job_waits_while_the_run_overloads_the_machine_unless_that_load_gives_way_to_it()
    {
        Process[] loops =
        [
            .. Enumerable.Range(0, 2 * Environment.ProcessorCount)
                .Select(_ => Process.Start("nice", ["-n", "19", "sh", "-c", "while [ -e /proc/$PPID ]; do :; done"])),
        ];
        ConcurrentQueue<string> started = new();
        Job[] jobs = [new Named("first", Demand.Shared), new Named("hunt", Demand.CpuBound), new Named("suite", Demand.Shared)];
        try
        {
            await JobQueue.RunAsync(jobs, job =>
            {
                started.Enqueue(job.Name);
                return Eventually.Holds(() => started.Contains("suite"), "the second suite to start beside the first");
            });
        }
        finally
        {
            Array.ForEach(loops, loop => loop.Kill());
            Array.ForEach(loops, loop => loop.Dispose());
        }

        Assert.Equal(["first", "suite", "hunt"], started);
    }

    private sealed record Named(string Name, Demand Demand) : Job(Name, Demand)
    {
        public override Task<(List<JobResult> Results, TimeSpan Cpu)> RunAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
