using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>Some machines can't reach the others for a while. The other direction works, unless both are cut.</summary>
internal sealed class NetworkCut(bool both) : Fault
{
    public override string Name => both ? "symmetric-cut" : "asymmetric-cut";

    public override void Strike(Site world, RandomStream random)
    {
        string way = both ? "" : "one way ";
        CutSet cut = CutSet.Between(world, random);
        world.Trace.Line(0, $"cut {way}{cut}");
        cut.Apply(world.Network, both);
        world.After(Within(world, random.LogMs(50, 6_000)), () =>
        {
            world.Trace.Line(0, $"healed {way}{cut}");
            cut.Undo(world.Network, both);
        });
    }
}
