using System.Globalization;
using System.Text;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// The process metrics that Prometheus' own client libraries agree on, read from proc(5). What can't be read is left out.
/// </summary>
internal static class ProcessMetrics
{
    private const int TicksPerSecond = 100; // USER_HZ, the same on every Linux that .NET runs on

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
        string stat = Encoding.UTF8.GetString(File.ReadAllBytes("/proc/self/stat"));
        // The second field, the name, may hold spaces and parentheses; the third begins after the last parenthesis.
        string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        double Field(int number) => double.Parse(fields[number - 3], CultureInfo.InvariantCulture);

        report(
            "process_cpu_seconds_total", MetricKind.Counter, "CPU time used, user and system.", (Field(14) + Field(15)) / TicksPerSecond);
        report("process_threads", MetricKind.Gauge, "Threads of the process.", Field(20));
        report("process_virtual_memory_bytes", MetricKind.Gauge, "Virtual memory size.", Field(23));
        report(
            "process_resident_memory_bytes", MetricKind.Gauge, "Resident memory size.", Field(24) * Environment.SystemPageSize);
        report(
            "process_start_time_seconds", MetricKind.Gauge, "When the process was started, in seconds since 1970.", (s_bootTime ??= BootTime()) + (Field(22) / TicksPerSecond));
        report("process_open_fds", MetricKind.Gauge, "Open file descriptors.", OpenFiles.Count());
    }

    private static double BootTime()
    {
        string line = File.ReadLines("/proc/stat").First(each => each.StartsWith("btime ", StringComparison.Ordinal));
        return double.Parse(line.AsSpan("btime ".Length), CultureInfo.InvariantCulture);
    }
}
