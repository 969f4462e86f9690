using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>One link fails in both directions for a while: the two machines reach each other only by way of others.</summary>
internal sealed class LinkCut : Fault
{
    public override string Name => "link-cut";

    public override void Strike(Site world, RandomStream random)
    {
        if (world.Hosts.Count < 2)
        {
            return;
        }

        Host first = random.Pick(world.Hosts);
        CutSet cut = new([first.Number], [Victim.Other(world, random, first).Number]);
        world.Trace.Line(0, $"cut link {cut}");
        cut.Apply(world.Network, both: true);
        world.After(Within(world, random.LogMs(50, 6_000)), () => cut.Undo(world.Network, both: true));
    }
}
