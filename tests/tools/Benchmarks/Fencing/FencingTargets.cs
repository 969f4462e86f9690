using System.Globalization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Fencing;

/// <summary>What is aimed at. Medians count: a worst of thirty tells of this machine's other work.</summary>
internal static class FencingTargets
{
    public const string AtOnce = "off at once";

    private const string Native = "native";
    private static readonly (string Action, string What, double Ms)[] s_budgets = [("status", "status", 5), ("off", "off until observed off", 30)];
    private static readonly (string Action, string Tool, double Times)[] s_rivals =
        [("status", "ipmitool", 4), ("status", "fence_ipmilan", 10), ("off", "ipmitool", 10), ("off", "fence_ipmilan", 10)];

    public static void Judge(FencingReport report)
    {
        foreach ((string action, string what, double ms) in s_budgets)
        {
            if (report.Find(Native, action) is not { } own)
            {
                continue;
            }

            report.Verdicts.Add(new Verdict(what, Inv($"<= {ms:0} ms"), Inv($"{own.MedianMs:0.00} ms"), own.MedianMs <= ms));
            foreach ((_, string tool, double times) in s_rivals.Where(rival => rival.Action == action))
            {
                if (report.Find(tool, action) is { } rival)
                {
                    double ratio = rival.MedianMs / own.MedianMs;
                    report.Verdicts.Add(new Verdict($"{what}, beside {tool}", Inv($">= {times:0} x faster"), Inv($"{ratio:0.0} x"), ratio >= times));
                }
            }
        }

        if (report.Find(Native, AtOnce) is { } together && report.Find(Native, "off") is { } alone)
        {
            double oneByOne = together.Targets * alone.MedianMs;
            report.Verdicts.Add(new Verdict(
                Inv($"{together.Targets} targets at once, all observed off"),
                Inv($"<= 30 ms, or sooner than one by one ({oneByOne:0.0} ms)"),
                Inv($"{together.MedianMs:0.00} ms"),
                together.MedianMs <= 30 || together.MedianMs < oneByOne));
        }
    }

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
