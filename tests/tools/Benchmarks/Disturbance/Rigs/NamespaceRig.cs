using System.Diagnostics;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Network namespaces and a folder for the lifetime of one cluster.</summary>
internal abstract class NamespaceRig : IAsyncDisposable
{
    protected NamespaceRig(int namespaces, bool withFixedArp, CancellationToken cancellation)
        : this(namespaces, networks: 1, withFixedArp, cancellation)
    {
    }

    protected NamespaceRig(int namespaces, int networks, bool withFixedArp, CancellationToken cancellation)
    {
        Cancellation = cancellation;
        Network = NamespaceNetwork.Create(namespaces, networks);
        if (withFixedArp)
        {
            Network.PinNeighbours();
        }
    }

    public CancellationToken Cancellation { get; }

    public NamespaceNetwork Network { get; }

    public string Folder { get; } = NamespaceLeftovers.MakeFolder();

    /// <summary>Leaves the logs until a later run removes them as <see cref="NamespaceLeftovers"/>.</summary>
    public bool KeepsFolder { get; set; }

    protected virtual TimeSpan Limit => TimeSpan.FromMinutes(1);

    public Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(Math.Max(seconds, 0)), Cancellation);

    /// <exception cref="TimeoutException">The condition did not hold within the <see cref="Limit"/>.</exception>
    public Task UntilAsync(string what, Func<bool> holds) => UntilAsync(() => Task.FromResult(holds() ? null : what));

    public async ValueTask DisposeAsync()
    {
        try
        {
            await EndAsync();
        }
        finally
        {
            Network.Dispose();
            if (!KeepsFolder)
            {
                Directory.Delete(Folder, recursive: true);
            }
        }
    }

    /// <summary>Ends what runs in the namespaces.</summary>
    protected abstract Task EndAsync();

    /// <summary>Waits until nothing is missing.</summary>
    protected async Task UntilAsync(Func<Task<string?>> missing)
    {
        long started = Stopwatch.GetTimestamp();
        while (await missing() is { } what)
        {
            if (Stopwatch.GetElapsedTime(started) > Limit)
            {
                KeepsFolder = true;
                throw new TimeoutException($"timed out after {Limit.TotalSeconds} s waiting for {what}; logs are in {Folder}");
            }

            await WaitAsync(0.1);
        }
    }
}
