using System.Buffers;

namespace Cluster.Api.Server.Metrics;

/// <summary>Answers scrapes, one after the other. Whoever waits, for a turn or for the node, holds no thread meanwhile.</summary>
internal sealed class MetricsScrape(MetricsCollector collector, ClusterMetrics cluster, LockMetrics locks) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Writes all metrics as they are now, in Prometheus' text exposition format.</summary>
    /// <exception cref="OperationCanceledException">The token was signalled; nothing was written.</exception>
    public async Task WriteAsync(IBufferWriter<byte> output, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            await cluster.RefreshAsync(cancellation).ConfigureAwait(false);
            await locks.RefreshAsync(cluster.Document, cancellation).ConfigureAwait(false);
            collector.Scope = cluster.Document is { } view ? LearnerScope.Of(view) : collector.Scope;
            collector.Expose(output);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();
}
