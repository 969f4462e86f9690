using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>What leases rest on: clocks that run at the same rate, and nodes that are on time.</summary>
internal static class ClockCheck
{
    /// <summary>As the alert ClusterClockOff has it.</summary>
    private const double MostOff = 0.02;

    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeReport report in examination.Reports)
        {
            if (report.Metrics.Of("cluster_clock_rate_ratio") is { } rate && Math.Abs(rate - 1) > MostOff && !report.Has(AttentionCauses.ClockRate))
            {
                yield return new Finding(
                    Severity.Warning,
                    string.Create(CultureInfo.InvariantCulture, $"the clock of {report.Node} runs at {rate:0.000} of its right rate"),
                    "check its time service (chronyc tracking), and whether the machine was moved or paused");
            }

            // The way of a lease leads through these two; half of it is as near as it should come.
            foreach (string where in new[] { "pulse", "gc" })
            {
                if (report.Metrics.Of("cluster_stall_worst_seconds", "where", where) is { } worst && worst >= examination.Lease.TotalSeconds / 2)
                {
                    yield return new Finding(
                        Severity.Warning,
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{report.Node} was paused for {worst * 1000:0} ms once since its start ({(where == "gc" ? "garbage collection" : "heartbeat thread")}); a lease lasts {examination.Lease.TotalMilliseconds:0} ms"),
                        "the machine is overloaded, or its hypervisor pauses it: reduce the load, or choose a longer lease (timing.leaseMs)");
                }
            }
        }

        string[] ordinary = [.. examination.Reports.Where(report => report.Metrics.Of("cluster_pulse_realtime") is 0).Select(report => report.Node)];
        if (ordinary.Length > 0)
        {
            yield return new Finding(
                Severity.Notice,
                $"heartbeats of {string.Join(", ", ordinary)} have no real-time priority: a busy machine can delay them",
                "give the daemon CAP_SYS_NICE, in systemd LimitRTPRIO=1");
        }
    }
}
