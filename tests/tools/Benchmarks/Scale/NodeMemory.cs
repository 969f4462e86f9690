using System.Globalization;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Scale;

/// <summary>What a node's daemon takes of the machine's memory.</summary>
internal static class NodeMemory
{
    /// <summary>Its proportional set size in MB (proc_pid_smaps(5)): pages that are shared count by share. 0 when it does not run.</summary>
    public static double Megabytes(NodeDefinition node) => Of(node, "Pss:");

    /// <summary>Its resident set size in MB: pages that are shared count fully. 0 when it does not run.</summary>
    public static double ResidentMegabytes(NodeDefinition node) => Of(node, "Rss:");

    /// <summary>What can still be used, in MB.</summary>
    public static double AvailableMegabytes() => Kilobytes("/proc/meminfo", "MemAvailable:") / 1024.0;

    private static double Of(NodeDefinition node, string field)
    {
        try
        {
            return node.Power.FindProgram("clusterd") is { } process
                ? Kilobytes($"/proc/{process}/smaps_rollup", field) / 1024.0
                : 0;
        }
        catch (IOException)
        {
            return 0; // it ended meanwhile
        }
    }

    private static double Kilobytes(string file, string field) => double.Parse(
        File.ReadLines(file).First(line => line.StartsWith(field, StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);
}
