using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Network;

/// <summary>The links between lock managers. They fail with the daemons' links, and also alone, as behind a firewall.</summary>
internal sealed class LockLinks(Site site)
{
    private readonly SortedDictionary<(uint From, uint To), long> _cutUntil = [];
    private readonly SortedDictionary<(uint From, uint To), long> _heldUntil = [];

    public SlowLinks Slow { get; } = new(site, "lock messages");

    public void Cut(Machine from, Machine to, long span)
    {
        site.Trace.Line(from.Number, $"its lock managers can't reach {to.Name} for {SimTime.Text(span)}");
        _cutUntil[(from.Number, to.Number)] = Math.Max(CutUntil(from, to), site.Now + span);
    }

    public void Hold(Machine from, Machine to, long span)
    {
        if (Slow.TryHold(from.Number, to.Number, span))
        {
            _heldUntil[(from.Number, to.Number)] = site.Now + span;
        }
    }

    /// <summary>Whether it takes a message, however late that may arrive.</summary>
    public bool IsConnected(Machine from, Machine to) =>
        site.Now >= CutUntil(from, to) && !site.Network.IsCut(from.Number, to.Number);

    /// <summary>Whether a message arrives in time for a probe.</summary>
    public bool Carries(Machine from, Machine to) =>
        IsConnected(from, to) && !Slow.Holds(from.Number, to.Number) && !site.Network.Slow.Holds(from.Number, to.Number);

    public void Carry(Machine from, Machine to, Action arrive) =>
        site.Network.Carry(from.Number, to.Number, () => Slow.Deliver(from.Number, to.Number, arrive));

    /// <summary>Whether either direction was cut or held at that moment or later.</summary>
    public bool WasCutSince(Machine one, Machine other, long since) =>
        Math.Max(FaultyUntil(one, other), FaultyUntil(other, one)) > since;

    private long FaultyUntil(Machine from, Machine to) =>
        Math.Max(CutUntil(from, to), _heldUntil.GetValueOrDefault((from.Number, to.Number), long.MinValue));

    private long CutUntil(Machine from, Machine to) => _cutUntil.GetValueOrDefault((from.Number, to.Number), long.MinValue);
}
