using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>All machines lose power at one moment; some come back soon, the others late, or only when the faults are over.</summary>
internal sealed class ColdStart : MembershipFault
{
    public override string Name => "cold-start";

    public override double Share => 0.7;

    public override double Rarity => 2;

    protected override void Strike(World world, RandomStream random)
    {
        bool onlyDaemons = random.Chance(0.3);
        double missing = random.Between(0, 0.7);
        foreach (Machine machine in world.Members)
        {
            long back = random.Chance(missing) ? random.LogMs(3_000, 20_000) : random.LogMs(20, 1_500);
            if (onlyDaemons)
            {
                machine.CrashProcess(back);
            }
            else
            {
                machine.PowerOff(Name);
                world.After(back, () => machine.PowerOn("power is back"));
            }
        }
    }
}
