using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Network;

/// <summary>The links between lock managers. They fail with the daemons' links, and also alone, as behind a firewall.</summary>
internal sealed class LockLinks(Site site)
{
    private readonly SortedDictionary<(uint From, uint To), long> _cutUntil = [];

    public void Cut(Machine from, Machine to, long span)
    {
        site.Trace.Line(from.Number, $"its lock managers can't reach {to.Name} for {SimTime.Text(span)}");
        _cutUntil[(from.Number, to.Number)] = Math.Max(CutUntil(from, to), site.Now + span);
    }

    public bool Carries(Machine from, Machine to) =>
        site.Now >= CutUntil(from, to) && !site.Network.IsCut(from.Number, to.Number);

    /// <summary>Whether either direction was cut at that moment or later.</summary>
    public bool WasCutSince(Machine one, Machine other, long since) =>
        Math.Max(CutUntil(one, other), CutUntil(other, one)) > since;

    private long CutUntil(Machine from, Machine to) => _cutUntil.GetValueOrDefault((from.Number, to.Number), long.MinValue);
}
