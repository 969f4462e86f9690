using System.Diagnostics;

namespace Cluster.Tests.Runner;

/// <summary>Keeps a process group stopped until it is disposed of. A group that has ended is no error.</summary>
/// <remarks>A low priority spares only the CPU. What the group writes would still delay a test's fsync.</remarks>
internal sealed class Pause : IDisposable
{
    private readonly int _group;

    public Pause(int group)
    {
        _group = group;
        Run($"kill -STOP -{group} 2>/dev/null && sync -f .");
    }

    public void Dispose() => Run($"kill -CONT -{_group} 2>/dev/null");

    private static void Run(string script)
    {
        using Process shell = Process.Start("/bin/sh", ["-c", script]);
        shell.WaitForExit();
    }
}
