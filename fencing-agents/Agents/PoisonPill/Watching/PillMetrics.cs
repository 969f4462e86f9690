using System.Diagnostics.Metrics;

namespace Cluster.Fencing.PoisonPill;

/// <summary>The instruments of poison-pill devices in the meter <c>Cluster</c>.</summary>
public sealed class PillMetrics : IDisposable
{
    private readonly Meter _meter = new("Cluster");

    /// <summary>Offers what a watcher says of its devices.</summary>
    public PillMetrics(PillWatcher watcher)
    {
        _meter.CreateObservableGauge(
            "cluster.poison.pill.read.age",
            () => watcher.Status.Where(device => device.ReadAge is not null).Select(device => new Measurement<double>(device.ReadAge!.Value.TotalSeconds, Of(device))),
            "s",
            "Time since the last successful read of the device began; absent before the first");
        _meter.CreateObservableCounter("cluster.poison.pill.reads", () => watcher.Status.Select(device => new Measurement<long>(device.Reads, Of(device))), null, "Successful reads of the device");
        _meter.CreateObservableCounter(
            "cluster.poison.pill.failures", () => watcher.Status.Select(device => new Measurement<long>(device.Failures, Of(device))), null, "Reads and writes of the device that failed");
        _meter.CreateObservableGauge("cluster.poison.pill.poisoned", () => watcher.IsPoisoned ? 1 : 0, null, "1 once a poison pill for this node was read");
    }

    /// <inheritdoc />
    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> Of(PillDeviceStatus device) => new("device", device.Device);
}
