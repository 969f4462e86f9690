using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// An operator adds a node by mistake: under a number that another has or once had, or under a name that is taken. Nothing may come of it.
/// </summary>
internal sealed class MistakenAddition : MembershipFault
{
    public override string Name => "mistaken-addition";

    public override double Rarity => 0.6;

    protected override void Strike(World world, RandomStream random)
    {
        Machine one = random.Pick(world.Machines);
        Machine other = random.Pick(world.Machines);
        uint number = random.Chance(0.7) ? 1 + (uint)random.Below(world.Machines.Count + 4) : other.Id.Value;
        if (world.Fleet.MachineOf(number) is null)
        {
            return;
        }

        NodeAdd add = new() { Name = random.Chance(0.7) ? $"m{random.Below(3)}" : one.Name, Node = number, Who = "operator" };
        add.Addresses.Add(one.Address);
        world.Fleet.Ask(
            new Command { RequiredLevel = FeatureLevels.Membership, NodeAdd = add },
            outcome => world.Trace.Line(0, $"adding {add.Name} as node {number} by mistake: {outcome.Code} {outcome.Detail}"));
    }
}
