using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Fencing;

/// <summary>A program that is started for each action.</summary>
internal abstract class CommandTool(string name) : IPowerTool
{
    public string Name => name;

    public abstract Task StatusAsync(CancellationToken cancellation);

    public abstract Task OffAsync(CancellationToken cancellation);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Runs it to its end and returns exit code and output.</summary>
    protected async Task<(int Code, string Output)> RunAsync(IEnumerable<string> arguments, string input, CancellationToken cancellation)
    {
        using Process process = Process.Start(new ProcessStartInfo(Programs.Find(name)!, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        Task<string> output = process.StandardOutput.ReadToEndAsync(cancellation);
        Task<string> error = process.StandardError.ReadToEndAsync(cancellation);
        try
        {
            await process.StandardInput.WriteAsync(input.AsMemory(), cancellation);
            process.StandardInput.Close();
            await process.WaitForExitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }

        return (process.ExitCode, await output + await error);
    }
}
