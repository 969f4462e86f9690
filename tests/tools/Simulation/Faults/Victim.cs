using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>Whom a fault strikes: often the leader, where it hurts most.</summary>
internal static class Victim
{
    public static Host Any(Site world, RandomStream random)
    {
        bool leader = random.Chance(0.35);
        Host chosen = random.Pick(world.Hosts);
        return (leader ? world.Leader : null) ?? chosen;
    }

    /// <summary>Another host than this one; the one itself where there is no other.</summary>
    public static Host Other(Site world, RandomStream random, Host one)
    {
        int place = 0;
        for (int i = 0; i < world.Hosts.Count; i++)
        {
            place = world.Hosts[i] == one ? i : place;
        }

        return world.Hosts[(place + 1 + random.Below(Math.Max(world.Hosts.Count - 1, 1))) % world.Hosts.Count];
    }

    public static Machine Any(World world, RandomStream random) => (Machine)Any((Site)world, random);

    public static ToyLockHolder? AnyHolder(World world, RandomStream random)
    {
        Machine machine = random.Pick(world.Members);
        return machine.Holders.Count == 0 ? null : random.Pick(machine.Holders);
    }

    public static Machine? Leader(World world) =>
        world.Machines.FirstOrDefault(machine => machine.Daemon is Daemon daemon && daemon.Core.Log.Status.IsLeader);
}
