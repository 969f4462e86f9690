using System.Diagnostics;
using System.Globalization;

namespace Cluster.Benchmarks.Detection;

/// <summary>Keeps every core busy with processes of usual priority. They end by themselves when this process does.</summary>
internal sealed class BusyCores : IDisposable
{
    private readonly List<Process> _processes = [];

    public BusyCores(int loopsPerCore = 1)
    {
        string loop = string.Create(CultureInfo.InvariantCulture, $"while [ -d /proc/{Environment.ProcessId} ]; do :; done");
        for (int i = 0; i < loopsPerCore * Environment.ProcessorCount; i++)
        {
            // With autogroup scheduling, all processes of one session would compete as one.
            _processes.Add(Process.Start("setsid", ["/bin/sh", "-c", loop]));
        }
    }

    /// <summary>The CPU time that a loop has had, on average.</summary>
    public TimeSpan CpuTime => TimeSpan.FromSeconds(_processes.Average(process => process.TotalProcessorTime.TotalSeconds));

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
    }
}
