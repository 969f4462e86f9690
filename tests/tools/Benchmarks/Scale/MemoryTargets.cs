using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Scale;

/// <summary>The budgets of the members on the virtual clock.</summary>
internal static class MemoryTargets
{
    private const double MaxGrowth = 12;
    private const double MaxRackSeconds = 5;

    public static IEnumerable<Verdict> Judge(MemoryReport large)
    {
        double seconds = StepOf(large, MemoryPart.Rack).DoneSeconds;
        yield return new(
            "memory: a third fails, until all locks are granted again",
            $"at most {MaxRackSeconds} s",
            $"{seconds:0.00} s",
            seconds <= MaxRackSeconds);
        if (large.Tenth is not { } small)
        {
            yield break;
        }

        yield return new($"memory: false downs among {small.Members}", "0", $"{small.FalseDowns}", small.FalseDowns == 0);
        foreach (string name in new[] { MemoryPart.Idle, MemoryPart.OwnDevice, MemoryPart.SharedDevice, MemoryPart.OneFailure })
        {
            (MemoryStep before, MemoryStep after) = (StepOf(small, name), StepOf(large, name));
            yield return Growth($"{name}, messages", before.Sent.Messages, after.Sent.Messages);
            yield return Growth(
                $"{name}, messages besides heartbeats and leases",
                before.Sent.Messages - before.Sent.Periodic,
                after.Sent.Messages - after.Sent.Periodic);
            yield return Growth($"{name}, log entries", before.LogEntries, after.LogEntries);
        }

        Verdict Growth(string what, long before, long after) => new(
            $"memory: {what}, from {small.Members} to {large.Members} members",
            $"at most {MaxGrowth} ×",
            $"{before:N0} to {after:N0}{(before == 0 ? "" : $", {(double)after / before:0.0} ×")}",
            after <= MaxGrowth * before);
    }

    private static MemoryStep StepOf(MemoryReport report, string name) => report.Steps.Single(step => step.Name == name);
}
