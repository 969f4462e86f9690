using System.Diagnostics;

namespace Cluster.Tests.DevCluster;

/// <summary>A process that simulates a BMC.</summary>
public abstract class BmcProcess(Process process) : IAsyncDisposable
{
    /// <summary>The process's id.</summary>
    public int ProcessId { get; } = process.Id;

    /// <summary>The SHA-256 of its certificate, which the nodes pin; empty if it has none.</summary>
    public string Fingerprint { get; protected set; } = "";

    /// <summary>Kills it. What its power switch started goes on.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
        {
            process.Kill();
            await process.WaitForExitAsync().ConfigureAwait(false);
        }

        process.Dispose();
        GC.SuppressFinalize(this);
    }
}
