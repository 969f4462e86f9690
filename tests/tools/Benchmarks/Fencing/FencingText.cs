using System.Globalization;
using System.Text;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Fencing;

/// <summary>The report for people.</summary>
internal static class FencingText
{
    public static string Head(FencingReport report)
    {
        MachineReport machine = report.Machine;
        StringBuilder text = new();
        text.AppendLine(Inv($"{machine.Processor}, {machine.Cores} cores, Linux {machine.Kernel}, {machine.Runtime}; load average {machine.LoadAverage:0.0}"));
        if (machine.LoadAverage > machine.Cores / 4.0)
        {
            text.AppendLine("WARNING: other work runs on this machine; the numbers are worse than they need be");
        }

        if (machine.Quick)
        {
            text.AppendLine("quick run: the numbers mean little");
        }

        return text.AppendLine().AppendLine("tool            action        targets   rounds   median ms   worst ms").ToString();
    }

    public static string Row(FencingRow row) =>
        Inv($"{row.Tool,-15} {row.Action,-13} {row.Targets,7} {row.Ms.Count,8} {row.MedianMs,11:0.00} {row.WorstMs,10:0.00}\n");

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
