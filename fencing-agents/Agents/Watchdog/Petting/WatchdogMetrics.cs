using System.Diagnostics.Metrics;

namespace Cluster.Fencing.Watchdog;

/// <summary>The instruments of a watchdog in the meter <c>Cluster</c>.</summary>
public sealed class WatchdogMetrics : IDisposable
{
    private readonly Meter _meter = new("Cluster");

    /// <summary>Offers what a keeper says of itself.</summary>
    public WatchdogMetrics(WatchdogKeeper keeper)
    {
        _meter.CreateObservableGauge("cluster.watchdog.petted", () => keeper.Status.IsPetted ? 1 : 0, null, "1 while the watchdog is petted; 0 while this machine is about to be reset");
        _meter.CreateObservableGauge("cluster.watchdog.timeout", () => keeper.Status.Timeout.TotalSeconds, "s", "Time without being petted after which the watchdog resets this machine");
        _meter.CreateObservableGauge("cluster.watchdog.age", () => keeper.Status.SincePet.TotalSeconds, "s", "Time since the watchdog was petted");
        _meter.CreateObservableGauge("cluster.watchdog.margin", () => keeper.Status.Margin.TotalSeconds, "s", "Time until the watchdog resets this machine unless it is petted");
        _meter.CreateObservableGauge("cluster.watchdog.gap.max", () => keeper.Status.WorstGap.TotalSeconds, "s", "Longest time between two pets since the start; alert above half the timeout");
        _meter.CreateObservableCounter("cluster.watchdog.pets", () => keeper.Status.Pets, null, "Times the watchdog was petted");
    }

    /// <inheritdoc />
    public void Dispose() => _meter.Dispose();
}
