using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A real <c>clusterd</c> process, ended with the test at the latest.</summary>
internal sealed partial class ClusterdProcess : IDisposable
{
    private readonly Process _process;
    private readonly Task<string> _error;
    private readonly ConcurrentQueue<string> _lines = new();
    private volatile bool _isLogUnread;

    private ClusterdProcess(Process process)
    {
        _process = process;
        _error = ReadLogAsync();
    }

    public static ClusterdProcess Start(params string[] args) => Start(new Dictionary<string, string>(), args);

    public static ClusterdProcess Start(IReadOnlyDictionary<string, string> environment, params string[] args) => Start(AppContext.BaseDirectory, environment, args);

    /// <param name="programs">The folder of the build that is started.</param>
    /// <param name="environment">Variables that it gets beside those of the tests.</param>
    /// <param name="args">Its arguments.</param>
    public static ClusterdProcess Start(string programs, IReadOnlyDictionary<string, string> environment, params string[] args)
    {
        // The packaged daemon is what users run, and starts in a tenth of the time.
        string[] command = programs == AppContext.BaseDirectory && ProgramPaths.Shipped is not null
            ? [ProgramPaths.Clusterd, .. args]
            : ["dotnet", Path.Combine(programs, "clusterd.dll"), .. args];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        return new ClusterdProcess(Process.Start(start)!);
    }

    public int Id => _process.Id;

    /// <summary>What it has written to standard error so far.</summary>
    public string Log => string.Concat(_lines.Select(line => line + "\n"));

    public bool HasEnded => _process.HasExited;

    /// <summary>While true, nobody takes what it writes to standard error, as when the journal hangs.</summary>
    public bool IsLogUnread
    {
        get => _isLogUnread;
        set => _isLogUnread = value;
    }

    public async Task ReadyAsync()
    {
        string? line = await _process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(60));
        Assert.True(line == "ready", $"clusterd did not say that it is ready: '{line}'");
    }

    /// <summary>The exit code and what it wrote to standard error.</summary>
    public async Task<(int Code, string Error)> EndAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(60));
        IsLogUnread = false;
        return (_process.ExitCode, await _error);
    }

    public void Crash() => _process.Kill();

    public void Pause() => Assert.Equal(0, Kill(_process.Id, 19));

    public void Resume() => Assert.Equal(0, Kill(_process.Id, 18));

    public void Terminate() => Assert.Equal(0, Kill(_process.Id, 15));

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();

            // Its files are removed next: it must not write new ones meanwhile.
            _process.WaitForExit();
        }

        IsLogUnread = false;
        _process.Dispose();
    }

    private async Task<string> ReadLogAsync()
    {
        StreamReader error = _process.StandardError;
        while (await error.ReadLineAsync() is { } line)
        {
            _lines.Enqueue(line);
            while (IsLogUnread)
            {
                await Task.Delay(20);
            }
        }

        return Log;
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int signal);
}
