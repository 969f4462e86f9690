using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Languages;

/// <summary>Shell commands that run beside the test, and the lines that they have printed.</summary>
internal sealed class Script : IDisposable
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Process _process;

    public Script(string folder, string commands)
    {
        ProcessStartInfo start = new("bash", ["-ec", $"exec 2>&1\n{commands}"])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
        };

        // Debian's Python modules are for Debian's Python. Nothing here goes through a proxy.
        start.Environment["PATH"] = $"{folder}/bin:/usr/bin:{start.Environment["PATH"]}";
        start.Environment["no_proxy"] = start.Environment["no_grpc_proxy"] = "127.0.0.1,localhost";
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
    }

    public string[] Lines => [.. _lines];

    public override string ToString() => string.Join('\n', _lines);

    public Task UntilAsync(string text) =>
        Eventually.Holds(() => ToString().Contains(text, StringComparison.Ordinal), $"the output '{text}'", ToString);

    public async Task<int> ExitAsync()
    {
        await Eventually.Ends(_process.WaitForExitAsync(), "the script's end", ToString);
        return _process.ExitCode;
    }

    /// <summary>For a script that takes longer than <see cref="Eventually.Deadline"/>.</summary>
    public async Task<int> ExitAsync(TimeSpan timeout)
    {
        await _process.WaitForExitAsync().WaitAsync(timeout);
        return _process.ExitCode;
    }

    /// <summary>SIGKILL, for all of its processes.</summary>
    public void Kill() => _process.Kill(entireProcessTree: true);

    public void Dispose()
    {
        Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
