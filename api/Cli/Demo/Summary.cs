namespace Cluster.Api.Cli.Demo;

/// <summary>Prints what came of a demo.</summary>
internal static class Summary
{
    public static void Print(TextWriter output, DemoReport? report, IReadOnlyList<string> problems)
    {
        output.WriteLine();
        if (report is not null)
        {
            output.WriteLine($"evidence                {report.Evidence}");
            foreach ((string manager, long operations) in report.Operations)
            {
                output.WriteLine($"{(manager == "inProcess" ? "in-process manager" : "lockd"),-24}{operations} increments under exclusive locks, highest fencing token {report.GreatestTokens[manager]}");
            }

            output.WriteLine($"counters exact          {YesNo(report.CountersExact)}"
                + (report.InDoubt > 0 ? $" ({report.InDoubt} increments were written but not confirmed by the fenced node; checked on the disk)" : ""));
            output.WriteLine($"tokens increasing       {YesNo(report.TokensIncreasing)}");
            if (report.Gfs2 is { } gfs2)
            {
                output.WriteLine($"GFS2                    {gfs2.Increments} synced increments under flock, on kernel {gfs2.Kernel}");
                output.WriteLine($"its counter exact       {YesNo(gfs2.CounterExact)}");
                output.WriteLine($"fsck clean              {YesNo(gfs2.FsckClean)}");
                output.WriteLine($"fenced once             {YesNo(gfs2.PowerOffs == 1)}");
            }
        }

        foreach (string problem in problems)
        {
            output.WriteLine($"PROBLEM: {problem}");
        }

        output.WriteLine(report is { Ok: true } ? "OK" : "FAILED");
    }

    private static string YesNo(bool value) => value ? "yes" : "NO";
}
