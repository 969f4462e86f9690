using System.Diagnostics;
using System.Globalization;

namespace Cluster.Tests.Runner;

/// <summary>One finished run of a program.</summary>
/// <param name="ExitCode">Null if it had to be killed.</param>
/// <param name="Output">All that it printed.</param>
/// <param name="Cpu">Its CPU time, with that of the processes that it waited for.</param>
internal sealed record Execution(int? ExitCode, string Output, TimeSpan Cpu)
{
    // To a file: a pipe stays open, and would hold up the run, as long as a process that a test left behind lives.
    // With default signal handling: a run in the background inherits an ignored SIGINT, which some tests send.
    private const string Script = "env --default-signal \"$@\" </dev/null >\"$0\" 2>&1; code=$?; times; exit $code";

    // Twice the budget of a part of the full tier, which may be one suite: a slow machine overruns the budget without a hang.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(90);

    public string Ending => ExitCode is null ? $"was killed after {s_limit.TotalMinutes} minutes" : $"exited with {ExitCode}";

    /// <summary>Runs a program in its own folder. Cancellation kills it.</summary>
    public static async Task<Execution> RunAsync(
        string path, IEnumerable<string> arguments, Demand demand, CancellationToken cancellation)
    {
        string log = Path.GetTempFileName();

        // Not the idle class, which gets no time at all on a busy machine.
        string[] priority = demand == Demand.CpuBound ? ["nice", "-n", "4"] : [];
        string[] command = ["-c", Script, log, .. priority, path, .. arguments];
        using Process process = Process.Start(new ProcessStartInfo("/bin/sh", command)
        {
            WorkingDirectory = Path.GetDirectoryName(path),
            RedirectStandardOutput = true,
        })!;
        await process.WaitForExitAsync(cancellation).WaitAsync(s_limit, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        int? code = process.HasExited ? process.ExitCode : null;
        process.Kill(entireProcessTree: true);
        string output = await File.ReadAllTextAsync(log, CancellationToken.None);
        File.Delete(log);
        cancellation.ThrowIfCancellationRequested();
        return new Execution(code, output, SumOfTimes(await process.StandardOutput.ReadToEndAsync(cancellation)));
    }

    /// <summary>Adds up what the shell's <c>times</c> prints, such as <c>1m2.5s</c>.</summary>
    private static TimeSpan SumOfTimes(string times) => TimeSpan.FromSeconds(
        times.Replace(',', '.').Split(['s', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(time => Array.ConvertAll(time.Split('m'), part => double.Parse(part, CultureInfo.InvariantCulture)))
            .Sum(time => (time[0] * 60) + time[1]));
}
