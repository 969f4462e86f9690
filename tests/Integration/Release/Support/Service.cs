using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A long-running process. Nothing restarts it, so a crash can't go unnoticed; disposing kills it.</summary>
internal sealed class Service : IAsyncDisposable
{
    /// <summary>The exit codes after SIGILL, SIGBUS and SIGSEGV, which no test sends.</summary>
    private static readonly int[] s_crashCodes = [128 + 4, 128 + 7, 128 + 11];

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly Process _process;

    public Service(string program, string folder, params string[] arguments)
        : this(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // Each start of a daemon stands for a boot of its machine, and stored data gets no real boot id.
            Environment = { ["CLUSTER_BOOT_ID"] = Guid.NewGuid().ToString() },
        })
    {
    }

    private Service(ProcessStartInfo start)
    {
        _process = Process.Start(start)!;
        _process.OutputDataReceived += Keep;
        _process.ErrorDataReceived += Keep;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The program and the end of its output, for the message of a failure.</summary>
    public string Tail =>
        $"\n--- {_process.StartInfo.FileName} in {_process.StartInfo.WorkingDirectory}\n{string.Join('\n', _lines.TakeLast(20))}";

    public int ProcessId => _process.Id;

    /// <summary>How often it has printed <c>ready</c>.</summary>
    public int Starts => _lines.Count(line => line == "ready");

    /// <summary>Starts a command as a process of a node's machine.</summary>
    public static Service On(NodeDefinition node, params string[] command) =>
        new("env", node.Folder, [.. node.Launcher, .. command]);

    public void AssertRunning()
    {
        if (_process.HasExited)
        {
            _process.WaitForExit(Eventually.Deadline);
            Assert.Fail($"A program exited with {_process.ExitCode}:{Tail}");
        }
    }

    /// <summary>Waits until it has printed <c>ready</c>.</summary>
    public Task ReadyAsync() => Eventually.Holds(
        () =>
        {
            AssertRunning();
            return _lines.Contains("ready");
        },
        "a program to be ready",
        () => Tail);

    /// <summary>Sends SIGTERM and expects a clean exit.</summary>
    public async Task StopAsync()
    {
        await SignalAsync("TERM");
        await Eventually.Ends(_process.WaitForExitAsync(), "a program to exit", () => Tail);
        Assert.True(_process.ExitCode == 0, $"A program exited with {_process.ExitCode} on SIGTERM:{Tail}");
    }

    /// <summary>Waits until it exits by itself.</summary>
    public async Task<int> ExitCodeAsync()
    {
        await Eventually.Ends(_process.WaitForExitAsync(), "a program to exit", () => Tail);
        return _process.ExitCode;
    }

    public async Task SignalAsync(string signal)
    {
        AssertRunning();
        await Command.RunAsync("sh", "-c", $"kill -{signal} {_process.Id}");
    }

    public async Task KillAsync()
    {
        _process.Kill(entireProcessTree: true);
        await Eventually.Ends(_process.WaitForExitAsync(), "a killed program to exit");
    }

    public async ValueTask DisposeAsync()
    {
        using (_process)
        {
            await KillAsync();

            // What a test sees of a crash, such as a closed connection, does not name the cause.
            Assert.False(s_crashCodes.Contains(_process.ExitCode), $"A program crashed with {_process.ExitCode}:{Tail}");
        }
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is { } text)
        {
            _lines.Enqueue(text);
        }
    }
}
