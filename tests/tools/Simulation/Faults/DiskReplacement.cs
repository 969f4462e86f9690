using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// The disk of a machine is replaced by an empty one, and it goes on as the node it was without a word to anybody: as <see cref="DiskLoss"/>, never so many at a time that
/// those who are left could not know all that was decided.
/// </summary>
internal sealed class DiskReplacement : MembershipFault
{
    public override string Name => "disk-replacement";

    public override double Rarity => 1.5;

    protected override void Strike(World world, RandomStream random)
    {
        Machine victim = Victim.Any(world, random);
        if (DiskLoss.CanBeSpared(world, victim))
        {
            victim.ReplaceDisk(Victim.Leader(world)!.Daemon!.Core.Log.Configuration.IsVoter(victim.Id), random.LogMs(10, 5_000));
        }
    }
}
