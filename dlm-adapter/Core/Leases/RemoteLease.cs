using Cluster.Consensus;

namespace Cluster.Locks.Leases;

/// <summary>
/// The lease of one session whose client is off the node. Nothing can prove that such a client has stopped, so it may act on
/// its locks only while its own clock shows that this lease lasts. All times here are by the node's clock.
/// </summary>
/// <remarks>
/// <para>
/// The client reads its clock, asks, and counts the answer from that reading, so delays only shorten its lease. Its clock may
/// be slower than the node's by <see cref="ClockRatePercent"/>, which the answer allows for. So the client's lease is over
/// when the node's clock reaches the promised end. A lock passes on in three ways, and none comes before that:
/// </para>
/// <list type="number">
/// <item>lockd releases it. It asks <see cref="MayRelease"/> first, also when it stops or its member has ended.</item>
/// <item>
/// lockd has died, and clusterd, or a clusterd restarted on the same boot, reports that. lockd is registered as a holder that
/// lingers for <see cref="MaxLength"/> after its end, and no promise reaches further from the moment when it is made.
/// </item>
/// <item>
/// The node is declared down, because it or its clusterd has failed, or it was cut off or rebooted. That happens only after the
/// node's lease has expired (S2), and no promise reaches beyond that lease. The fence that follows says nothing about the
/// client: for it, the evidence is <c>lease-expired</c>, which the lock space must therefore accept.
/// </item>
/// </list>
/// <para>
/// A lease that lapses is no loss: the locks stay until the session has stopped, and a later renewal lets the client go on.
/// </para>
/// </remarks>
/// <param name="timeout">How long the client may go without a renewal, from its first grant on.</param>
/// <param name="mutations">Deliberate bugs, for the simulation.</param>
public sealed class RemoteLease(TimeSpan timeout, RemoteLeaseMutations mutations = default)
{
    /// <summary>How fast the node's clock may run, in percent of the client's.</summary>
    public const int ClockRatePercent = 125;

    /// <summary>The longest promise.</summary>
    public static readonly TimeSpan MaxLength = TimeSpan.FromSeconds(2);

    // A longer gap between two observations is a pause of this process.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(1);

    // TCP doubles its pause between retransmissions up to this (TCP_RTO_MAX).
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(2);

    private MonotonicTime? _heardAt;
    private MonotonicTime? _observedAt;
    private TimeSpan _excused;

    /// <summary>Nothing more is promised.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Until when the client may act.</summary>
    public MonotonicTime Promised { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>The session was granted a lock. Before that it keeps nothing from others, and need not renew.</summary>
    public void Grant(MonotonicTime now) => _heardAt ??= now;

    /// <summary>Answers a request for a renewal.</summary>
    /// <param name="now">The time, after the request has arrived.</param>
    /// <param name="nodeDeadline">The end of the lease of the incarnation that the session's member belongs to.</param>
    /// <returns>How long the client may act, by its clock and from before its request; null if the session has stopped.</returns>
    public TimeSpan? Renew(MonotonicTime now, MonotonicTime nodeDeadline)
    {
        Advance(now);
        if (IsStopped)
        {
            return null;
        }

        _heardAt = _heardAt is null ? null : now;
        _excused = TimeSpan.Zero;
        MonotonicTime end = MonotonicTime.Min(nodeDeadline, now + MaxLength);
        if (Mutants.IsOn(mutations, RemoteLeaseMutations.OutlastNodeLease))
        {
            end = now + MaxLength;
        }

        if (Mutants.IsOn(mutations, RemoteLeaseMutations.OutlastLinger))
        {
            end = nodeDeadline;
        }

        if (end <= now)
        {
            return TimeSpan.Zero;
        }

        Promised = MonotonicTime.Max(Promised, end);
        TimeSpan length = TimeSpan.FromTicks((end - now).Ticks * 100 / ClockRatePercent);
        if (Mutants.IsOn(mutations, RemoteLeaseMutations.IgnoreClockRate))
        {
            length = end - now;
        }

        return length;
    }

    /// <summary>
    /// To be called several times a second, and before <see cref="Renew"/> and <see cref="Advance"/>. While the node is paused or
    /// has no lease, the client may not reach it, and TCP can take as long again to resume. Neither counts as silence (L5).
    /// That only keeps the locks longer, and extends no promise.
    /// </summary>
    public void Observe(MonotonicTime now, MonotonicTime nodeDeadline)
    {
        TimeSpan gap = now - (_observedAt ?? now);
        _observedAt = now;
        if (_heardAt is not null && (gap > MaxGap || nodeDeadline <= now))
        {
            _excused += gap;
        }
    }

    /// <summary>Stops the session if its client has been silent for too long.</summary>
    /// <returns>When to call again, unless it has stopped.</returns>
    public MonotonicTime Advance(MonotonicTime now)
    {
        MonotonicTime due = (_heardAt ?? now) + timeout + _excused + (_excused < MaxBackoff ? _excused : MaxBackoff);
        IsStopped |= now >= due;
        return due;
    }

    /// <summary>The session has ended or its call has broken. The client may not know.</summary>
    public void Stop() => IsStopped = true;

    /// <summary>The client reports that it has stopped using its locks.</summary>
    public void Return() => (IsStopped, Promised) = (true, MonotonicTime.DistantPast);

    /// <summary>Whether the session's locks may pass on. Once true, it stays true.</summary>
    public bool MayRelease(MonotonicTime now)
    {
        bool isOver = IsStopped && now >= Promised;
        if (Mutants.IsOn(mutations, RemoteLeaseMutations.ReleaseWhenStopped))
        {
            isOver = IsStopped;
        }

        return isOver;
    }
}
