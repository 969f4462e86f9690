namespace Cluster.Tests.Runner;

/// <summary>What the queue starts: one process, or one and its retries.</summary>
internal abstract record Job(string Name, Demand Demand)
{
    /// <returns>Its results, and the CPU time of its processes and of those that they waited for.</returns>
    public abstract Task<(List<TestResult> Results, TimeSpan Cpu)> RunAsync(CancellationToken cancellation);
}
