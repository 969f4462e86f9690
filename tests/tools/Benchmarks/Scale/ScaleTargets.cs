using System.Globalization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Scale;

/// <summary>What is asked of the figures.</summary>
internal static class ScaleTargets
{
    private const double DeliveryP99Ms = 100;
    private const double IdlePercent = 1;
    private const double ResidentMb = 128;
    private const double StatusMs = 1000;

    /// <summary>Puts the verdicts into a report.</summary>
    /// <param name="report">What was measured.</param>
    /// <param name="quick">Few of everything: only what must never happen is judged.</param>
    public static void Judge(ScaleReport report, bool quick)
    {
        None(report, "memory: false downs", report.Memory?.FalseDowns);
        None(report, "fan-out: false downs", report.FanOut?.FalseDowns);
        None(report, "fan-out: events missed", report.FanOut?.Missed);
        None(report, "processes: false downs", report.Processes?.FalseDowns);
        None(report, "processes: healthy nodes lost", report.Processes?.HealthyLost);
        None(report, "processes: nodes not ready to be fenced", report.Processes?.Processes - report.Processes?.Ready);
        None(report, "processes: dead nodes not fenced", report.Processes?.Dead - report.Processes?.Fenced);
        None(report, "processes: status without an answer", report.Processes?.StatusFailures);
        if (quick)
        {
            return;
        }

        report.Verdicts.AddRange(report.Memory is { } memory ? MemoryTargets.Judge(memory) : []);
        AtMost(report, "memory: p99 of event delivery at ten events a second", DeliveryP99Ms, "ms", report.Memory?.SteadyDelivery.P99Ms);
        AtMost(report, "fan-out: p99 of event delivery", DeliveryP99Ms, "ms", report.FanOut?.Delivery.P99Ms);
        AtMost(report, "processes: clusterctl status, the slowest", StatusMs, "ms", report.Processes?.Status?.WorstMs);
        AtMost(report, "idle: processor of a follower, the worst", IdlePercent, "% of a core", report.Idle?.Nodes.Where(node => !node.Leader).Max(node => node.Percent));
        AtMost(report, "idle: processor of the leader", IdlePercent, "% of a core", report.Idle?.Nodes.Where(node => node.Leader).Max(node => node.Percent));
        AtMost(report, "idle: memory, pages of the runtime that are shared counted by share", ResidentMb, "MB", report.Idle?.Nodes.Max(node => node.ProportionalMb));
        AtMost(report, "idle: memory, every page counted in full", ResidentMb, "MB", report.Idle?.Nodes.Max(node => node.ResidentMb));
    }

    private static void None(ScaleReport report, string what, long? measured)
    {
        if (measured is { } count)
        {
            report.Verdicts.Add(new Verdict(what, "0", count.ToString(CultureInfo.InvariantCulture), count == 0));
        }
    }

    private static void AtMost(ScaleReport report, string what, double target, string unit, double? measured)
    {
        if (measured is { } value)
        {
            report.Verdicts.Add(new Verdict(
                what,
                string.Create(CultureInfo.InvariantCulture, $"at most {target} {unit}"),
                string.Create(CultureInfo.InvariantCulture, $"{value:0.##} {unit}"),
                value <= target));
        }
    }
}
