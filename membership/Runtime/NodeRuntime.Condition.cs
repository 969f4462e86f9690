using Cluster.Runtime.Metrics;

namespace Cluster.Runtime;

/// <content>What a status needs beyond the replicated state.</content>
public sealed partial class NodeRuntime
{
    private readonly ClockRate _clockRate = new();
    private readonly RecentSyncs _syncs = new(TimeProvider.System);

    /// <summary>What only this node knows of its own fitness. Waits for neither the loop nor the disk.</summary>
    public NodeCondition Condition => new()
    {
        JoinRefusal = _effects.JoinRefusal,
        LoopbackListener = _links.LoopbackListener,
        ClockRate = _clockRate.Measure(),
        SyncDuration = _syncs.Median,
        LogTrouble = _log.Trouble?.Message,
        CertificateNotAfter = PeerCertificateNotAfter,
    };

    /// <summary>What shows trouble early. It asks the file system of the data folder, which may block.</summary>
    public MachineReadings ReadMachine() => _metrics.ReadMachine(this) with
    {
        Names = _links.Names.Status,
        UnlockedDaemons = UnlockedDaemons.Among([Environment.ProcessId, .. _members.ProcessIds]),
    };
}
