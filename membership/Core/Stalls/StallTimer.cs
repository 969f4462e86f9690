using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Measures how long something has waited without progress.</summary>
internal sealed class StallTimer
{
    private MonotonicTime? _since;

    /// <summary>Whether <see cref="Check"/> has found the limit passed since the last progress.</summary>
    public bool HasExpired { get; private set; }

    /// <summary>Something waits. Has no effect on a timer that runs.</summary>
    public void Start(MonotonicTime now) => _since ??= now;

    /// <summary>There was progress, or nothing waits.</summary>
    public void Stop() => (_since, HasExpired) = (null, false);

    /// <summary>This process was stalled, so the wait may be its own (L3). A stall that was already found stays.</summary>
    public void Forgive(MonotonicTime now) => _since = _since is null ? null : now;

    public bool HasRunFor(TimeSpan span, MonotonicTime now) => HasExpired || now - _since >= span;

    /// <returns><see cref="HasExpired"/>.</returns>
    public bool Check(TimeSpan limit, MonotonicTime now) => HasExpired = HasRunFor(limit, now);
}
