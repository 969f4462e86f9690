using System.Diagnostics;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>A program that prints "ready", and is killed with this.</summary>
internal sealed class Child : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    private readonly TaskCompletionSource<bool> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _process;
    private string? _lastError;

    private Child(string[] line)
    {
        _process = Process.Start(new ProcessStartInfo(line[0], line[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += (_, output) =>
        {
            if (output.Data is null or "ready")
            {
                _ready.TrySetResult(output.Data is not null);
            }
        };
        _process.ErrorDataReceived += (_, error) => _lastError = error.Data ?? _lastError;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    /// <summary>Its processor time so far, which is more exact than the kernel's count of ticks.</summary>
    public double CpuMicroseconds => NativeMethods.ProcessCpuNanoseconds(Id) / 1e3;

    public static async Task<Child> StartAsync(params string[] line)
    {
        Child child = new(line);
        try
        {
            return await child._ready.Task.WaitAsync(s_limit)
                ? child
                : throw new InvalidOperationException($"{line[0]} ended before it was ready: {child._lastError}");
        }
        catch
        {
            child.Dispose();
            throw;
        }
    }

    public (TimeSpan Cpu, double Megabytes) ReadUsage()
    {
        _process.Refresh();
        return (_process.TotalProcessorTime, _process.WorkingSet64 / 1e6);
    }

    /// <summary>Sends SIGTERM, and waits for the exit.</summary>
    public async Task StopAsync()
    {
        using Process kill = Process.Start("sh", ["-c", $"kill {_process.Id}"]);
        await _process.WaitForExitAsync().WaitAsync(s_limit);
    }

    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.Kill();
        _ = _process.WaitForExit(s_limit);
        _process.Dispose();
    }
}
