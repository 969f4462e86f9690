using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>A power switch does what it is told for a while, and nobody hears its answer.</summary>
internal sealed class BmcMute : MembershipFault
{
    public override string Name => "bmc-mute";

    protected override void Strike(World world, RandomStream random)
    {
        Bmc bmc = random.Pick(random.Pick(world.Members).Bmcs);
        bmc.Fault = BmcFault.Mute;
        world.After(Within(world, random.LogMs(200, 15_000)), () => bmc.Fault = BmcFault.None);
    }
}
