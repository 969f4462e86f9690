using Cluster.Simulation.Faults;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft.Faults;

/// <summary>
/// The disk of a host is replaced by an empty one, and the host goes on under its old number without a word to anybody: as <see cref="LostDisk"/>, never so many at a time
/// that those who are left could not know all that was decided.
/// </summary>
internal sealed class WipedDisk : Fault
{
    public override string Name => "wiped-disk";

    public override double Rarity => 1.2;

    public override void Strike(Site site, RandomStream random)
    {
        RaftWorld world = (RaftWorld)site;
        RaftHost victim = random.Pick(world.RaftHosts);
        if (LostDisk.CanBeSpared(world, victim))
        {
            victim.WipeDisk(world.LeadingProcess!.Configuration.IsVoter(victim.Id), random.LogMs(1, 1_000));
        }
    }
}
