using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A decision that the leader puts into its own log, and when it may do so again. Unlike a request, it is never forwarded or
/// resent: it holds for one tenure only, so the duty decides again before each repeat.
/// </summary>
internal sealed class Proposal(DutyLog log)
{
    private MonotonicTime _dueAt = MonotonicTime.DistantPast;

    /// <summary>How long a command has to take effect before a repeat is due.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The last entry that the engine took.</summary>
    public LogIndex Index { get; private set; }

    public bool IsDue(MonotonicTime now) => now >= _dueAt;

    public void RepeatAt(MonotonicTime at) => _dueAt = at;

    public void Reset() => _dueAt = MonotonicTime.DistantPast;

    /// <summary>Like <see cref="TryPropose"/>, but the pause also follows a refusal.</summary>
    public bool Propose(Command command, MonotonicTime now)
    {
        _dueAt = now + Pause;
        return TryPropose(command, now);
    }

    /// <summary>Stamps and proposes a command, due or not. The pause begins if the engine takes it.</summary>
    /// <returns>False if the engine refused, as it does when too much is uncommitted.</returns>
    public bool TryPropose(Command command, MonotonicTime now)
    {
        if (!log.TryPropose(log.Stamp(command), now, out LogIndex index))
        {
            return false;
        }

        (Index, _dueAt) = (index, now + Pause);
        return true;
    }
}
