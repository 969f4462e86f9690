using System.ComponentModel;
using System.Diagnostics;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Setup;

/// <summary>Another program that has run to its end.</summary>
internal sealed record ChildProcess(int Code, string Output, string Error)
{
    /// <summary>Looks for a program on the PATH, then in the system's folders.</summary>
    public static string? Find(string name, CliConsole console) =>
        $"{console.Environment("PATH")}:/usr/sbin:/usr/bin".Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <exception cref="CliException">It can't be started, or was killed at the deadline.</exception>
    public static async Task<ChildProcess> RunAsync(
        string program, IEnumerable<string> arguments, string input, TimeSpan deadline, CancellationToken cancellation)
    {
        using Process process = Start(program, arguments);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        Task<string> output = process.StandardOutput.ReadToEndAsync(limit.Token);
        Task<string> error = process.StandardError.ReadToEndAsync(limit.Token);
        try
        {
            await Task.WhenAll(FeedAsync(process, input, limit.Token), output, error, process.WaitForExitAsync(limit.Token))
                .ConfigureAwait(false);
            return new ChildProcess(process.ExitCode, await output.ConfigureAwait(false), await error.ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            cancellation.ThrowIfCancellationRequested();
            throw new CliException(
                ExitCode.Refused, $"{program} did not finish within {deadline.TotalSeconds:0} s, and was stopped. Try again.");
        }
    }

    private static Process Start(string program, IEnumerable<string> arguments)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(program, arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception error)
        {
            throw new CliException(ExitCode.Refused, $"{program} can't be started: {error.Message}");
        }
    }

    private static async Task FeedAsync(Process process, string input, CancellationToken cancellation)
    {
        try
        {
            using StreamWriter writer = process.StandardInput;
            await writer.WriteAsync(input.AsMemory(), cancellation).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // It exited without reading; its exit code and its own message give the reason.
        }
    }
}
