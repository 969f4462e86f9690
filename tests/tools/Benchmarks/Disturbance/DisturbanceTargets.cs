using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>The budgets of the default settings.</summary>
internal static class DisturbanceTargets
{
    private const double PowerOffMs = 1200;
    private const double BeyondToleranceMs = 500;

    public static IEnumerable<Verdict> Judge(DisturbanceReport report, IEnumerable<Scenario> table)
    {
        ILookup<bool, DisturbanceRow> rows = report.Rows.ToLookup(row => row.System == DisturbanceOptions.Ours);
        (string What, IEnumerable<string> Names)[] demands =
        [
            ("disturbances within the budget", table.Where(each => each.MustBeSurvived).Select(each => each.Name)),
            ("what corosync survives", rows[false].Where(row => row.Cost is { Survived: true }).Select(row => row.Disturbance)),
        ];
        foreach ((string what, IEnumerable<string> names) in demands)
        {
            DisturbanceRow[] ours = [.. rows[true].IntersectBy(names, row => row.Disturbance)];
            string[] lost = [.. ours.Where(row => !row.Cost!.Survived).Select(row => $"; not: {row.Disturbance}")];
            if (ours.Length > 0)
            {
                string measured = $"{ours.Length - lost.Length} of {ours.Length} survived{string.Concat(lost)}";
                yield return new Verdict(what, "all", measured, lost.Length == 0);
            }
        }

        if (report.Random is { } random)
        {
            yield return new Verdict(
                $"{random.Planned} random pauses and cuts of up to {Scenario.BudgetSeconds} s",
                "no fence, lost lock or stall",
                $"{random.Cost.LostNodes} fences and {random.Cost.LostLocks} lost locks in {random.Rounds.Count}",
                random.Cost.Survived && random.Rounds.Count == random.Planned);
        }

        foreach (FailoverRow row in report.Failovers.Where(row => row.System == DisturbanceOptions.Ours))
        {
            double waitMs = row.Fault == FailoverRow.Hang ? report.ToleranceMs.GetValueOrDefault() : 0;
            double budgetMs = Math.Max(PowerOffMs, waitMs + BeyondToleranceMs);
            (string what, string worst) = ($"{row.Fault} of a follower -> locks granted", $"worst {row.WorstMs} ms");
            yield return new Verdict(what, $"<= {budgetMs} ms", worst, row.WorstMs <= budgetMs);
            if (report.Failovers.Find(other => other.Fault == row.Fault && other != row)?.Ms.Min() is { } theirsMs)
            {
                yield return new Verdict(what, $"before corosync notices, at best {theirsMs} ms", worst, row.WorstMs < theirsMs);
            }
        }
    }
}
