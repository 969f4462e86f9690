using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>A node is to leave for good: its groups are left first, then it says farewell, gives up its vote and is removed.</summary>
internal sealed class NodeDeparture : MembershipFault
{
    private const int FewestNodes = 3;

    public override string Name => "node-departure";

    public override double Share => 0.7;

    protected override void Strike(World world, RandomStream random)
    {
        Machine leaving = Victim.Any(world, random);
        int staying = world.Members.Count(member => member.Duty == Fleet.MachineDuty.Serves && member != leaving && !member.IsArbiter);
        if (staying >= Math.Min(FewestNodes, world.Plan.NodeCount))
        {
            leaving.Depart();
        }
    }
}
