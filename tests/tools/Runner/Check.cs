namespace Cluster.Tests.Runner;

/// <summary>A program that counts as one test, and passes if it exits with 0.</summary>
internal sealed record Check(string Program) : Job(Program, Demand.CpuBound)
{
    /// <summary>How a line begins with which the program reports a part that it could not run.</summary>
    private const string Skipped = "skipped: ";

    public override async Task<(List<TestResult> Results, TimeSpan Cpu)> RunAsync(CancellationToken cancellation)
    {
        Execution run = await Execution.RunAsync(Path.GetFullPath(Program), [], Demand, cancellation);
        return (
        [
            run.ExitCode == 0
                ? new TestResult(Name, Name, Outcome.Passed, "")
                : TestResult.Error(Name, $"it {run.Ending}:\n{run.Output}"),
            .. run.Output.Split('\n').Where(line => line.StartsWith(Skipped, StringComparison.Ordinal))
                .Select(line => new TestResult(Name, Name, Outcome.Skipped, line[Skipped.Length..])),
        ], run.Cpu);
    }
}
