namespace Cluster.Kernel.Failover.Tests;

internal enum Fault
{
    /// <summary>The guest loses its network, and can still write to the disks.</summary>
    Partition,

    /// <summary>The guest stops, with its connections open.</summary>
    Hang,

    Kill,

    /// <summary>Two failovers: a guest is killed, and another while the kernels recover from that.</summary>
    KillDuringRecovery,
}
