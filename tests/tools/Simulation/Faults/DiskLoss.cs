using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// A machine loses its disk with all that was on it, and comes back as a new node under its old name: never so many at a time that those who are left
/// could not know all that was decided.
/// </summary>
internal sealed class DiskLoss : MembershipFault
{
    public override string Name => "disk-loss";

    public override double Share => 0.7;

    public override double Rarity => 1.5;

    protected override void Strike(World world, RandomStream random)
    {
        Machine victim = Victim.Any(world, random);
        if (CanBeSpared(world, victim))
        {
            victim.LoseDisk();
        }
    }

    /// <summary>Whether a machine's disk may be lost now.</summary>
    public static bool CanBeSpared(World world, Machine victim)
    {
        if (victim.AwaitsNumber || victim.IsWiped || Victim.Leader(world)?.Daemon is not Daemon leader)
        {
            return false;
        }

        // Who votes must be settled, and who is left must agree on it and be a majority: what a machine that is off believes can't be known.
        IReplicatedLog log = leader.Core.Log;
        ClusterConfiguration configuration = log.Configuration;
        bool isSettled = !configuration.IsJoint && log.ConfigurationIndex <= log.Status.CommitIndex;
        bool isDecided = configuration.IsDecidedBy(voter => voter != victim.Id
            && world.MachineOf(voter.Value) is { AwaitsNumber: false, IsWiped: false, Daemon: not null } other
            && other.Id == voter
            && other.Disk.QueuedLog.Configuration?.Configuration.Equals(configuration) != false);
        // Nor may a change of who votes be due in which the victim would still be counted on: lost in the middle of it, it could be missing in one of the halves for ever.
        bool isCalm = leader.Core.State.Nodes.All(node =>
            node is { State: NodeLifeState.Up, IsDraining: false, Votes: 1 } && configuration.VotesOf(node.Id) <= 1);
        return isSettled && isDecided && isCalm && configuration.Voters.Length <= leader.Core.Settings.Quorum.VotersWanted;
    }
}
