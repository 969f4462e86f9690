using Cluster.Simulation.Holders;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>One lock holder never acknowledges again. It goes on holding what it holds until it is expelled or its node is fenced.</summary>
internal sealed class HolderDeaf : MembershipFault
{
    public override string Name => "holder-deaf";

    public override double Rarity => 2;

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.AnyHolder(world, random) is ToyLockHolder holder)
        {
            holder.BecomeDeaf();
        }
    }
}
