namespace Cluster.Benchmarks.Fencing;

/// <summary>A way of switching the power of one ipmi_sim.</summary>
internal interface IPowerTool : IAsyncDisposable
{
    string Name { get; }

    /// <summary>Reads the power.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    Task StatusAsync(CancellationToken cancellation);

    /// <summary>Switches off and returns when that was observed.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    Task OffAsync(CancellationToken cancellation);
}
