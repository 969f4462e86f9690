using System.Diagnostics;
using Cluster.Linux;

namespace Cluster.Tests.Support;

/// <summary>Runs a program to its end.</summary>
public static class ProcessRunner
{
    /// <summary>Runs it and returns what it said.</summary>
    /// <exception cref="TimeoutException">It did not end in time; it has been killed.</exception>
    public static async Task<ProcessResult> RunAsync(string program, IEnumerable<string> arguments, TimeSpan deadline)
    {
        var start = new ProcessStartInfo(Programs.Find(program) ?? program, arguments);
        (int code, string output, string error) =
            await ChildProcess.RunAsync(start, input: "", deadline, killTree: true).ConfigureAwait(false)
            ?? throw new TimeoutException($"'{program}' did not end within {deadline.TotalSeconds} s.");
        return new ProcessResult(code, output, error);
    }
}
