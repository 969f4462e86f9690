namespace Cluster.Fencing;

/// <summary>A token bucket for this daemon's probes and listings at one device. Actions never ask it. Pure.</summary>
internal sealed class RequestBudget(ProbeShare share, TimeSpan since)
{
    private double _spent;
    private TimeSpan _spentAt;

    /// <summary>What was spent stays spent when this changes.</summary>
    public ProbeShare Share { get; set; } = share;

    public TimeSpan OpensAt => since + Share.Delay;

    /// <summary>When the next request may begin.</summary>
    public TimeSpan NextAt => _spentAt + (Share.Gap * (_spent + 1 - Share.Burst)) is var next && next > OpensAt ? next : OpensAt;

    public void Spend(TimeSpan now)
    {
        _spent = Math.Max(_spent - ((now - _spentAt) / Share.Gap), 0) + 1;
        _spentAt = now;
    }
}
