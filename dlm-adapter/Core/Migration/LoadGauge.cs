using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Turns measurements of a node's load into busy or idle. Two thresholds and a delay keep noise and bursts out. Mastering a tree
/// may itself be the load, so that a node is idle just while another has the tree: a node that is soon busy again therefore stays
/// so twice as long, and such a tree moves ever more rarely.
/// </summary>
internal sealed class LoadGauge(LoadOptions options)
{
    private TimeSpan _idleAfter = options.IdleAfter;
    private double _level;
    private MonotonicTime? _crossedAt;
    private MonotonicTime? _idleSince;

    public bool IsBusy { get; private set; }

    /// <summary>True when this measurement has changed <see cref="IsBusy"/>.</summary>
    public bool Add(int percent, MonotonicTime now)
    {
        _level = (_level + Math.Clamp(percent, 0, 100)) / 2;
        if (IsBusy ? _level >= options.IdlePercent : Math.Round(_level) < options.BusyPercent)
        {
            _crossedAt = null;
            return false;
        }

        _crossedAt ??= now;
        if (now - _crossedAt.Value < (IsBusy ? _idleAfter : options.BusyAfter))
        {
            return false;
        }

        _crossedAt = null;
        IsBusy = !IsBusy;
        if (IsBusy)
        {
            // A tree may go round other members before it comes back, so "soon" does not depend on the present delay.
            bool isSoon = _idleSince is { } since && now - since < options.MaxIdleAfter;
            long doubled = Math.Min(2 * _idleAfter.Ticks, options.MaxIdleAfter.Ticks);
            _idleAfter = isSoon ? TimeSpan.FromTicks(doubled) : options.IdleAfter;
        }
        else
        {
            _idleSince = now;
        }

        return true;
    }
}
