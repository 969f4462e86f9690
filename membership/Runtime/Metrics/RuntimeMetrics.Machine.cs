namespace Cluster.Runtime.Metrics;

/// <content>What the machine gives the daemon: space for its data, and a clock.</content>
internal sealed partial class RuntimeMetrics
{
    private void ObserveMachine(NodeRuntime runtime)
    {
        // Asked at each scrape by path: what is mounted there may change.
        var data = new DriveInfo(Path.GetFullPath(runtime.DataFolder));
        _meter.CreateObservableGauge(
            "cluster.data.filesystem.avail", () => data.AvailableFreeSpace, "By", "Bytes that the daemon can still use on the file system of its data folder");
        _meter.CreateObservableGauge("cluster.data.filesystem.size", () => data.TotalSize, "By", "Size of the file system of the data folder");
        var rate = new ClockRate();
        _meter.CreateObservableGauge(
            "cluster.clock.rate.ratio",
            () => rate.Measure(),
            null,
            "Rate of the lease clock against the machine's uncorrected clock since the previous scrape; 1 is normal");
    }
}
