using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults.Partial;

/// <summary>
/// A fault that heartbeats do not show, and that often outlasts a group's deadline. Outside a swarm it strikes only a cluster
/// that has recovered from the one before, so that the checkers know the cause of all that follows.
/// </summary>
internal abstract class PartialFault : MembershipFault
{
    private long _nextAt;

    public override double Rarity => 0.3;

    public override double Share => 1;

    protected abstract void Strike(World world, RandomStream random, long span);

    protected sealed override void Strike(World world, RandomStream random)
    {
        if (world.Now < _nextAt || (world.Plan.HasSinglePartialFaults && !IsWhole(world)))
        {
            return;
        }

        long span = Within(world, random.Ms(2_000, 22_000));
        _nextAt = world.Now + (world.Plan.HasSinglePartialFaults ? span + SimTime.Seconds(5) : span / 2);
        Strike(world, random, span);
    }

    private static bool IsWhole(World world) =>
        Victim.Leader(world)?.Daemon?.Core.State is { OpenOperations.Count: 0 } state
        && state.Groups.Count == world.Plan.Groups.Count
        && state.Groups.All(group => group.Phase == GroupPhase.Ready && group.Members.Count == world.Members.Count)
        && world.Members.All(machine => machine.Holders.All(holder => !holder.IsDeaf));
}
