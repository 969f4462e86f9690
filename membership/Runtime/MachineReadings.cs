using Cluster.Transport;

namespace Cluster.Runtime;

/// <summary>What shows trouble before it affects a node. Counts are since its start. The default has nothing wrong.</summary>
public sealed record MachineReadings
{
    /// <summary>Whether it runs under a hypervisor.</summary>
    public bool IsVirtual { get; init; }

    /// <summary>The free and the total bytes of the data folder's file system; zero if unknown.</summary>
    public (long Free, long Total) DiskBytes { get; init; }

    /// <summary>The syncs of the log that took over 100 ms, and all of them.</summary>
    public (long Slow, long Total) Syncs { get; init; }

    /// <summary>The renewals of the lease with a quarter of it left, or less.</summary>
    public long LateRenewals { get; init; }

    /// <summary>The longest pauses of the heartbeat thread, and for garbage collection.</summary>
    public (TimeSpan Heartbeat, TimeSpan Collector) MaxPause { get; init; }

    /// <summary>Whether the heartbeat thread has real-time priority.</summary>
    public bool IsRealtime { get; init; } = true;

    /// <summary>The daemons of this node whose memory is not locked.</summary>
    public IReadOnlyList<string> UnlockedDaemons { get; init; } = [];

    /// <summary>Whether a link to a peer is neither encrypted nor authenticated.</summary>
    public bool HasPlainLinks { get; init; }

    /// <summary>When its certificate for peer links expires; null on plain links.</summary>
    public DateTimeOffset? PeerCertificateNotAfter { get; init; }

    /// <summary>The host names of nodes and fence devices.</summary>
    public IReadOnlyList<NameStatus> Names { get; init; } = [];

    /// <summary>The fence devices whose agents look a host name up by themselves.</summary>
    public IReadOnlyList<string> UncachedDevices { get; init; } = [];

    /// <summary>The voters whose answers take too long for a leader to grant leases on them.</summary>
    public IReadOnlyList<string> DistantVoters { get; init; } = [];
}
