using System.Diagnostics;

namespace Cluster.Packaging.Tests;

/// <summary>An installed daemon that runs, ended with the test at the latest.</summary>
internal sealed class InstalledService : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly Task<string> _error;

    private InstalledService(Process process)
    {
        _process = process;
        _error = process.StandardError.ReadToEndAsync();
    }

    /// <summary>Starts it and waits until it serves.</summary>
    public static async Task<InstalledService> StartAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };

        // The package brings its own runtime: it must not need one of the machine.
        start.Environment["DOTNET_ROOT"] = "/nonexistent";
        var service = new InstalledService(Process.Start(start)!);
        try
        {
            string? line = await service._process.StandardOutput.ReadLineAsync().WaitAsync(s_patience);
            Assert.True(line == "ready", $"{program} said '{line}' instead of 'ready'{(line is null ? ": " + await service._error : "")}");
            return service;
        }
        catch
        {
            service.Dispose();
            throw;
        }
    }

    /// <summary>Ends it as systemd does; it has to end in good order.</summary>
    public async Task StopAsync()
    {
        await ThrowAwayRoot.RunAsync("sh", ["-c", $"kill -TERM {_process.Id}"]);
        await _process.WaitForExitAsync().WaitAsync(s_patience);
        Assert.True(_process.ExitCode == 0, $"it ended with {_process.ExitCode}: {await _error}");
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }
}
