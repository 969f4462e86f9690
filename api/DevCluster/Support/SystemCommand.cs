using System.Diagnostics;
using Cluster.Linux;

namespace Cluster.Tests.Support;

/// <summary>Runs one of the system's small tools to its end.</summary>
public static class SystemCommand
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    /// <summary>Runs it and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It is not there, it failed, or it did not end; the message holds what it said.</exception>
    public static string Run(string program, IEnumerable<string> arguments, string? input = null, TimeSpan? timeout = null)
    {
        TimeSpan limit = timeout ?? s_limit;
        var start = new ProcessStartInfo(Programs.Find(program) ?? program, arguments);
        string command = $"'{program} {string.Join(' ', start.ArgumentList)}'";
        (int code, string output, string error) =
            ChildProcess.RunAsync(start, input ?? "", limit, killTree: false).GetAwaiter().GetResult()
            ?? throw new InvalidOperationException($"{command} did not end within {limit.TotalSeconds} s");
        return code == 0
            ? output
            : throw new InvalidOperationException(
                $"{command} exited with {code}: {error.Trim()}{(input is null ? "" : $"\nits input was:\n{input}")}");
    }
}
