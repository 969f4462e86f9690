using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>Asks daemons for the newest state in some seeds, by preference one that only believes that it leads.</summary>
internal sealed class StateReader(World world)
{
    private readonly RandomStream _random = world.Stream("reader");

    public void Start()
    {
        if (world.Plan.ReadsState)
        {
            Next();
        }
    }

    private void Next() => world.After(_random.Ms(0, 40), () =>
    {
        Choose()?.Read();
        Next();
    });

    private Daemon? Choose()
    {
        Daemon? leader = Faults.Victim.Leader(world)?.Daemon;
        foreach (Machine machine in world.Members)
        {
            if (machine.Daemon is { Leads: true } daemon && daemon != leader)
            {
                return daemon;
            }
        }

        return _random.Pick(world.Members).Daemon;
    }
}
