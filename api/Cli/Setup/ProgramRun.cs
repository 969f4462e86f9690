using System.ComponentModel;
using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Linux;

namespace Cluster.Api.Cli.Setup;

/// <summary>Another program that has run to its end.</summary>
internal sealed record ProgramRun(int Code, string Output, string Error)
{
    /// <summary>Looks for a program on the PATH, then in the system's folders.</summary>
    public static string? Find(string name, CliConsole console) =>
        $"{console.Environment("PATH")}:/usr/sbin:/usr/bin".Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <exception cref="CliException">It can't be started, or was killed at the deadline.</exception>
    public static async Task<ProgramRun> RunAsync(
        string program, IEnumerable<string> arguments, string input, TimeSpan deadline, CancellationToken cancellation)
    {
        try
        {
            var start = new ProcessStartInfo(program, arguments);
            (int code, string output, string error) =
                await ChildProcess.RunAsync(start, input, deadline, killTree: false, cancellation).ConfigureAwait(false)
                ?? throw new CliException(
                    ExitCode.Refused,
                    $"{program} did not finish within {deadline.TotalSeconds:0} s, and was stopped. Try again.");
            return new ProgramRun(code, output, error);
        }
        catch (Win32Exception error)
        {
            throw new CliException(ExitCode.Refused, $"{program} can't be started: {error.Message}");
        }
    }
}
