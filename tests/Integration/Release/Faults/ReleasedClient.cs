using System.Diagnostics;
using System.Globalization;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The test's side of <c>LockUser.cs.txt</c>, a process with the client library of a release.</summary>
internal sealed class ReleasedClient(string program, Node node) : IDisposable
{
    private readonly Process _process = Process.Start(
        new ProcessStartInfo(program, [node.LockdSocket, LocalCluster.UserSpaceSpace])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

    /// <returns>The program.</returns>
    public static async Task<string> CompileAsync(string commit, string folder)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        string withLibrary = Path.GetFileName(release.Programs.Workload);
        return await release.CompileAsync("../Faults/LockUser.cs.txt", folder, "lock-user", withLibrary);
    }

    /// <returns>The token.</returns>
    public async Task<ulong> LockAsync(string name) => ulong.Parse(await AskAsync($"lock {name}"), CultureInfo.InvariantCulture);

    public async Task<string> AskAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        string? answer = await Eventually.Ends(
            _process.StandardOutput.ReadLineAsync(), $"the released client's answer to '{command}'", () => node.Tails);
        if (answer is null)
        {
            Assert.Fail($"The released client exited on '{command}': {await _process.StandardError.ReadToEndAsync()}");
        }

        return answer;
    }

    public Task SignalAsync(string signal) => Command.RunAsync("sh", "-c", $"kill -{signal} {_process.Id}");

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
