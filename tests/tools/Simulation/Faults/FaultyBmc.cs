using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>A power switch misbehaves in one way for a while.</summary>
internal sealed class FaultyBmc(string name, BmcFault fault) : MembershipFault
{
    public override string Name => name;

    protected override void Strike(World world, RandomStream random)
    {
        Bmc bmc = random.Pick(random.Pick(world.Members).Bmcs);
        bmc.Fault = fault;
        world.After(Within(world, random.LogMs(200, 15_000)), () => bmc.Fault = BmcFault.None);
    }
}
