using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Runs a program that must succeed.</summary>
internal static class Command
{
    public static Task<string> RunAsync(string program, params string[] arguments) =>
        RunAsync(program, arguments, Eventually.Deadline);

    /// <returns>Its standard output.</returns>
    public static async Task<string> RunAsync(string program, string[] arguments, TimeSpan timeout)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, timeout);
        Assert.True(
            result.ExitCode == 0,
            $"{program} {string.Join(' ', arguments)} exited with {result.ExitCode}: {result.Output}{result.Error}");
        return result.Output;
    }
}
