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
        IReadOnlyList<Cell> matching = arguments.Cells ?? Cell.All;
        IReadOnlyList<Cell> cells = Cell.Sample(matching, arguments.Sample ?? matching.Count, arguments.From);
        TimeSpan limit = arguments.Minutes is { } minutes ? TimeSpan.FromMinutes(minutes) : TimeSpan.MaxValue;
        long began = Stopwatch.GetTimestamp();
        List<CellResult> results = [];
        new SeedPool(arguments.Jobs).Run(cells.Select(_ => arguments.From), limit, (seed, index) =>
        {
            CellResult result = CellRun.Run(cells[index], seed, Mutant.None, arguments.Trace ? TraceLines : 0);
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
        return results.TrueForAll(each => each.Failure is null) ? 0 : 1;
    }

    private void SumUp(List<CellResult> results, TimeSpan took)
    {
        List<CellResult> failed = results.FindAll(each => each.Failure is not null);
        List<CellResult> excused = results.FindAll(each => each.Judgement is { Passes: true, Excuses.Count: > 0 });
        output.WriteLine(
            $"{results.Count} of {Cell.All.Count} cells with seed {arguments.From} in {took.TotalSeconds:F0} s: "
            + $"{results.Count - failed.Count - excused.Count} passed, {excused.Count} excused, {failed.Count} failed");
        foreach (Excuse rule in Enum.GetValues<Excuse>())
        {
            output.WriteLine($"{excused.Count(each => each.Judgement!.Excuses.Contains(rule)),7} excused by {Cell.Word(rule)}");
        }

        foreach (var kind in failed.GroupBy(each => each.Failure).OrderByDescending(kind => kind.Count()))
        {
            output.WriteLine($"{kind.Count(),7} failed with {kind.Key}");
            output.WriteLine($"        work: {Tally(kind.Select(each => Cell.Word(each.Cell.Work)))}");
            output.WriteLine($"        fault: {Tally(kind.Select(each => Cell.Word(each.Cell.Fault)))}");
            output.WriteLine($"        ./cluster sim --matrix --cells {kind.First().Cell} --seed {arguments.From} --trace");
        }
    }

    private static string Tally(IEnumerable<string> words) => string.Join(
        ", ", words.CountBy(word => word).OrderByDescending(each => each.Value).Select(each => $"{each.Key} {each.Value}"));
}
