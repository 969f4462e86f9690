using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The address of a power switch leads to another machine's for a while.</summary>
internal sealed class BmcWrongHost : MembershipFault
{
    public override string Name => "bmc-wrong-host";

    protected override void Strike(World world, RandomStream random)
    {
        Bmc bmc = random.Pick(random.Pick(world.Members).Bmcs);
        bmc.Fault = world.Plan.Devices.IsCrossed ? BmcFault.Crossed : BmcFault.WrongHost;
        world.After(Within(world, random.LogMs(200, 15_000)), () => bmc.Fault = BmcFault.None);
    }
}
