using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator says, on whatever node, to go on without the nodes that were not seen, needed or not.</summary>
internal sealed class OperatorAssemble : MembershipFault
{
    public override string Name => "operator-assemble";

    public override double Share => 0.7;

    public override double Rarity => 1.5;

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = random.Pick(world.Members);
        if (machine.Daemon is Daemon daemon)
        {
            daemon.Submit(
                daemon.Core.AssembleByOperator("operator"),
                outcome => world.Trace.Line(machine.Number, $"operator's word to go on: {outcome.Code} {outcome.Detail}"));
        }
    }
}
