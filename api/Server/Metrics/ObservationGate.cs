using Prometheus;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// Defers a histogram's observations while a scrape is written. prometheus-net reads sum, count and buckets one after the other,
/// so they would disagree under load; and the node's loop, which records, must not wait for a scrape.
/// </summary>
internal sealed class ObservationGate
{
    private readonly Lock _gate = new();
    private readonly List<(Histogram.Child Series, double Value)> _deferred = [];
    private bool _closed;

    public void Observe(Histogram.Child series, double value)
    {
        lock (_gate)
        {
            if (_closed)
            {
                _deferred.Add((series, value));
            }
            else
            {
                series.Observe(value);
            }
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
        }
    }

    /// <summary>Records what was deferred since <see cref="Close"/>.</summary>
    public void Open()
    {
        lock (_gate)
        {
            foreach ((Histogram.Child series, double value) in _deferred)
            {
                series.Observe(value);
            }

            _deferred.Clear();
            _closed = false;
        }
    }
}
