using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>A daemon hangs and its node can't be fenced, while its lock server and clients run on and reach the others.</summary>
internal sealed class UnfencedNode : MembershipFault
{
    public override string Name => "unfenced-node";

    public override double Rarity => 3;

    public override double Share => 0.7;

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = Victim.Any(world, random);
        long span = Within(world, random.Ms(4_000, 12_000));
        List<Bmc> devices = [.. machine.Bmcs];
        devices.ForEach(bmc => bmc.Fault = BmcFault.Unreachable);
        world.After(span, () => devices.ForEach(bmc => bmc.Fault = BmcFault.None));
        machine.PauseProcess(span);
    }
}
