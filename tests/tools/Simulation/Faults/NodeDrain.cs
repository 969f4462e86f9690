using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>A node is drained for a while: its lock holders leave, and none may join there.</summary>
internal sealed class NodeDrain : MembershipFault
{
    public override string Name => "node-drain";

    public override double Share => 0.7;

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = Victim.Any(world, random);
        Drain(world, machine, draining: true);
        world.After(random.LogMs(300, 10_000), () =>
        {
            if (machine.Duty == Fleet.MachineDuty.Serves)
            {
                Drain(world, machine, draining: false);
            }
        });
    }

    private static void Drain(World world, Machine machine, bool draining) => world.Fleet.Ask(
        new Command
        {
            RequiredLevel = FeatureLevels.Membership,
            NodeConfigure = new NodeConfigure { Node = machine.Id.Value, Who = "operator", Draining = draining },
        },
        outcome => world.Trace.Line(machine.Number, $"draining {draining}: {outcome.Code} {outcome.Detail}"));
}
