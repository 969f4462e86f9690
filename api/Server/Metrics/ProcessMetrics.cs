using System.Globalization;
using Cluster.Linux;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// The process metrics that Prometheus' own client libraries agree on, read from proc(5). What can't be read is left out.
/// </summary>
internal static class ProcessMetrics
{
    private const double TicksPerSecond = 100; // USER_HZ, the same on every Linux that .NET runs on

    private static double? s_bootTime;

    /// <param name="report">Receives each metric's name, kind, help text and value.</param>
    public static void Read(Action<string, MetricKind, string, double> report)
    {
        try
        {
            ReadProc(report);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            // /proc is not mounted or not what it should be; the other metrics still count.
        }
    }

    private static void ReadProc(Action<string, MetricKind, string, double> report)
    {
        ProcessStat stat = ProcessStat.Read("/proc/self");
        report(
            "process_cpu_seconds_total", MetricKind.Counter, "CPU time used, user and system.", stat.CpuTicks / TicksPerSecond);
        report("process_threads", MetricKind.Gauge, "Threads of the process.", stat.Threads);
        report("process_virtual_memory_bytes", MetricKind.Gauge, "Virtual memory size.", stat.VirtualBytes);
        report(
            "process_resident_memory_bytes", MetricKind.Gauge, "Resident memory size.",
            stat.ResidentPages * Environment.SystemPageSize);
        report(
            "process_start_time_seconds", MetricKind.Gauge, "When the process was started, in seconds since 1970.",
            (s_bootTime ??= BootTime()) + (stat.StartTicks / TicksPerSecond));
        report("process_open_fds", MetricKind.Gauge, "Open file descriptors.", OpenFiles.Count());
    }

    private static double BootTime()
    {
        string line = File.ReadLines("/proc/stat").First(each => each.StartsWith("btime ", StringComparison.Ordinal));
        return double.Parse(line.AsSpan("btime ".Length), CultureInfo.InvariantCulture);
    }
}
