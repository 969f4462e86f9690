using Cluster.Simulation.Fleet;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>Operators add a machine as a node, by their own word or with a join token.</summary>
internal sealed class NodeAddition : MembershipFault
{
    public override string Name => "node-addition";

    public override double Share => 0.7;

    public override double Rarity => 0.7;

    protected override void Strike(World world, RandomStream random)
    {
        if (world.Machines.FirstOrDefault(machine => machine.Duty == MachineDuty.Spare) is not Machine spare)
        {
            return;
        }

        bool isArbiter = world.Plan.Fleet.HasArbiter && random.Chance(0.2) && !world.Members.Any(member => member.IsArbiter);
        string token = world.Fleet.Tokens.Count > 0 && random.Chance(0.7) ? random.Pick(world.Fleet.Tokens) : "";
        spare.Admit(isArbiter, token);
    }
}
