using System.Diagnostics;
using Cluster.Simulation.Matrix;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Cli;

/// <summary><c>--matrix</c>: runs cells, prints each failure, and sums up.</summary>
internal sealed class MatrixRunner(Arguments arguments, TextWriter output)
{
    private const int TraceLines = 1_000_000;

    /// <returns>The exit code.</returns>
    public int Run()
    {
        IReadOnlyList<Cell> matching =
            [.. (arguments.Cells ?? Cell.All).Where(cell => !arguments.Forecast || ForecastTrial.Covers(cell))];
        IReadOnlyList<Cell> cells = Cell.Sample(matching, arguments.Sample ?? matching.Count, arguments.From);
        TimeSpan limit = arguments.Minutes is { } minutes ? TimeSpan.FromMinutes(minutes) : TimeSpan.MaxValue;
        long began = Stopwatch.GetTimestamp();
        List<CellResult> results = [];
        new SeedPool(arguments.Jobs).Run(cells.Select(_ => arguments.From), limit, (seed, index) =>
        {
            CellResult result =
                CellRun.Run(cells[index], seed, Mutant.None, arguments.Trace ? TraceLines : 0, arguments.Forecast);
            lock (results)
            {
                results.Add(result with { Run = result.Run with { Lines = [] } });
                if (arguments.Trace || result.Failure is not null)
                {
                    output.WriteLine(string.Join('\n', result.Run.Lines.Append(result.ToString())));
                }
            }
        });
        SumUp(results, Stopwatch.GetElapsedTime(began));
        bool hasTooManyExcuses = 100 * results.Count(IsExcused) > arguments.MaxExcusedPercent * results.Count;
        if (hasTooManyExcuses)
        {
            output.WriteLine($"more than {arguments.MaxExcusedPercent} % of the cells are excused");
        }

        return results.TrueForAll(each => each.Failure is null) && !hasTooManyExcuses ? 0 : 1;
    }

    private void SumUp(List<CellResult> results, TimeSpan took)
    {
        List<CellResult> failed = results.FindAll(each => each.Failure is not null);
        List<CellResult> excused = results.FindAll(IsExcused);
        output.WriteLine(
            $"{results.Count} of {Cell.All.Count} cells with seed {arguments.From} in {took.TotalSeconds:F0} s: "
            + $"{results.Count - failed.Count - excused.Count} passed, {excused.Count} excused, {failed.Count} failed");
        if (arguments.Forecast)
        {
            output.WriteLine($"        forecast: {Tally(results.Select(each => each.Forecast?.Outcome ?? "none"))}");
            output.WriteLine($"        overtaken by: {Tally(excused.Select(each => Cell.Word(each.Cell.Work)))}");
        }

        foreach (Excuse rule in arguments.Forecast ? [] : Enum.GetValues<Excuse>())
        {
            output.WriteLine($"{excused.Count(each => each.Judgement!.Excuses.Contains(rule)),7} excused by {Cell.Word(rule)}");
        }

        foreach (var kind in failed.GroupBy(each => each.Failure).OrderByDescending(kind => kind.Count()))
        {
            output.WriteLine($"{kind.Count(),7} failed with {kind.Key}");
            output.WriteLine($"        work: {Tally(kind.Select(each => Cell.Word(each.Cell.Work)))}");
            output.WriteLine($"        fault: {Tally(kind.Select(each => Cell.Word(each.Cell.Fault)))}");
            string mode = arguments.Forecast ? "--matrix --forecast" : "--matrix";
            output.WriteLine($"        ./cluster sim {mode} --cells {kind.First().Cell} --seed {arguments.From} --trace");
        }
    }

    private static bool IsExcused(CellResult result) =>
        result is { IsOvertaken: true } or { Judgement: { Passes: true, Excuses.Count: > 0 } };

    private static string Tally(IEnumerable<string> words) => string.Join(
        ", ", words.CountBy(word => word).OrderByDescending(each => each.Value).Select(each => $"{each.Key} {each.Value}"));
}
