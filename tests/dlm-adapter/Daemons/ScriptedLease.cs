using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.InProcess.Testing;

namespace Cluster.Locks.Tests.Support;

/// <summary>An <see cref="InMemoryLease"/> that can also be withdrawn before its deadline.</summary>
internal sealed class ScriptedLease(InMemoryLease inner) : ILease
{
    private volatile bool _ended;

    /// <summary>Replaces the deadline. lockd reads the real clock, which <see cref="RunOut"/> does not advance.</summary>
    public Func<MonotonicTime>? RealDeadline { get; set; }

    public MonotonicTime Deadline => RealDeadline?.Invoke() ?? inner.Deadline;

    public bool IsHeld => !_ended && inner.IsHeld && (RealDeadline is null || inner.ReadClock() < Deadline);

    public bool IsOverdue { get; set; }

    public void RunOut() => inner.Lapse();

    public void Renew() => inner.Renew();

    /// <summary>The node's incarnation is over.</summary>
    public void End() => _ended = true;
}
