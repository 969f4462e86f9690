using Cluster.Runtime.Loop;

namespace Cluster.Runtime.Metrics;

/// <content>What the machine gives the daemon: space for its data, and a clock.</content>
internal sealed partial class RuntimeMetrics
{
    // Both are bounds of histogram buckets, which the alerts read.
    private const double SlowSyncSeconds = 0.1;
    private const double LateRenewalMargin = 0.25;

    private readonly FreeSpaceWatch _disk = new();

    // Each is written by one thread at a time.
    private long _syncs;
    private long _slowSyncs;
    private long _lateRenewals;

    public bool IsDiskFull => _disk.IsFull;

    public MachineReadings ReadMachine(NodeRuntime runtime) => new()
    {
        IsVirtual = Hypervisor.IsPresent,
        DiskBytes = DiskBytes(runtime.DataFolder),
        Syncs = (Volatile.Read(ref _slowSyncs), Volatile.Read(ref _syncs)),
        LateRenewals = Volatile.Read(ref _lateRenewals),
        MaxPause = (runtime.Stalls.Worst(StallPlace.Pulse), runtime.Stalls.Worst(StallPlace.Collector)),
        IsRealtime = runtime.IsPulseRealtime,
        HasPlainLinks = runtime.PlainPeerLinks > 0,
        PeerCertificateNotAfter = runtime.PeerCertificateNotAfter,
    };

    private static (long Free, long Total) DiskBytes(string folder)
    {
        try
        {
            var data = new DriveInfo(Path.GetFullPath(folder));
            return (data.AvailableFreeSpace, data.TotalSize);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private void ObserveMachine(NodeRuntime runtime)
    {
        _ = _disk.RunAsync(() => DiskBytes(runtime.DataFolder));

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
