using System.Diagnostics;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>A child of the test on a node's machine. Its output is appended to a log.</summary>
internal sealed class NodeProcess(NodeDefinition node, string log, params string[] command) : IDisposable
{
    // Each step is an exec, so the program keeps the process id.
    private readonly Process _process = Process.Start(
        "bash", ["-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", log, .. node.Launcher, .. command]);

    public bool HasExited => _process.HasExited;

    public async Task<int> ExitAsync(CancellationToken cancellation)
    {
        await _process.WaitForExitAsync(cancellation);
        return _process.ExitCode;
    }

    /// <summary>Sends a signal, such as TERM.</summary>
    /// <returns>False when the process has exited.</returns>
    public async Task<bool> SignalAsync(string signal) => !HasExited
        && (await ProcessRunner.RunAsync("bash", ["-c", $"kill -{signal} {_process.Id}"], Eventually.Deadline)).ExitCode == 0;

    /// <summary>Stops the process with SIGSTOP for this long.</summary>
    /// <returns>Whether the kernel showed it as stopped at the end, or after 15 s: later, a hung lockd is killed.</returns>
    public async Task<bool> StopAsync(TimeSpan time)
    {
        await SignalAsync("STOP");
        TimeSpan first = TimeSpan.FromSeconds(Math.Min(time.TotalSeconds, 15));
        await Task.Delay(first, TestContext.Current.CancellationToken);
        bool wasStopped = !HasExited && File.ReadLines($"/proc/{_process.Id}/status").Contains("State:\tT (stopped)");
        await Task.Delay(time > first ? time - first : TimeSpan.Zero, TestContext.Current.CancellationToken);
        await SignalAsync("CONT");
        return wasStopped;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
