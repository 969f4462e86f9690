using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults.Partial;

/// <summary>
/// Entries stop while heartbeats flow: large packets are dropped at the leader or at a follower, or all bulk connections are
/// blocked. Mostly it begins just as a group starts a generation, whose acknowledgements then can't be committed.
/// </summary>
internal sealed class LargePacketLoss : PartialFault
{
    private const int LargeBytes = 1_400;

    public override string Name => "large-packet-loss";

    protected override void Strike(World world, RandomStream random, long span)
    {
        long end = world.Now + span;
        if (random.Chance(0.7) && Victim.AnyHolder(world, random) is { } member)
        {
            member.Exit("it is restarted");
            BeginAtStart(world, random, end);
        }
        else
        {
            Begin(world, random, end);
        }
    }

    private static void BeginAtStart(World world, RandomStream random, long end)
    {
        if (Victim.Leader(world)?.Daemon?.Core.State.Groups.Any(group => group.Phase == GroupPhase.Starting) == true)
        {
            Begin(world, random, end);
        }
        else if (world.Now < end)
        {
            world.After(SimTime.Ms(5), () => BeginAtStart(world, random, end));
        }
    }

    private static void Begin(World world, RandomStream random, long end)
    {
        if (Victim.Leader(world) is not { } leader)
        {
            return;
        }

        Machine? victim = random.Pick([leader, (Machine)Victim.Other(world, random, leader), null]);
        world.BulkLinks.Drop(victim, victim is null ? 0 : LargeBytes, end - world.Now);

        // A large request without effect.
        Command large = new() { GroupAck = new GroupAck { Group = new string('x', LargeBytes) } };
        random.Pick([leader, victim ?? leader]).Daemon?.Submit(large, static _ => { });
    }
}
