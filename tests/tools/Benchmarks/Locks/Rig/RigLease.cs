using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Benchmarks.Locks.Rig;

/// <summary>A lease by the machine's real clock, so that asking it costs what it costs in the product.</summary>
internal sealed class RigLease : ILease
{
    private volatile bool _ended;

    public MonotonicTime Deadline { get; } = BootTime.Now + TimeSpan.FromDays(1);

    public bool IsHeld => BootTime.Now < Deadline && !_ended;

    public void End() => _ended = true;
}
