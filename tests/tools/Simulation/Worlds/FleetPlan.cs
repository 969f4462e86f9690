namespace Cluster.Simulation.Worlds;

/// <summary>What a seed decides of the machines that the cluster does not begin with.</summary>
internal sealed class FleetPlan
{
    private const int MostMembers = 200;

    /// <summary>Spares that are added only when a story says so.</summary>
    public FleetPlan(int spares) => (Spares, MachinesWithHolders, TicksPerHeartbeat) = (spares, int.MaxValue, 2);

    public FleetPlan(RandomStream random, SeedClass seedClass, int founders)
    {
        Spares = seedClass switch
        {
            SeedClass.Shifts => 1 + random.Below(4),
            SeedClass.TwoNodes => random.Pick([0, 0, 1, 1, 2]),
            SeedClass.ColdStarts => random.Pick([0, 0, 1, 2]),
            SeedClass.Many => random.Chance(0.1) ? MostMembers - founders : random.Pick([25, 45]),
            _ => 0,
        };
        AddedAtOnce = seedClass switch
        {
            SeedClass.Shifts => random.Below(Spares + 1),
            SeedClass.Swarm or SeedClass.Standoffs => 0,
            _ => Spares,
        };
        HasArbiter = Spares > 0 && seedClass is not SeedClass.Many && random.Chance(seedClass == SeedClass.TwoNodes ? 0.6 : 0.25);
        MachinesWithHolders = seedClass == SeedClass.Many ? 4 : int.MaxValue;
        TicksPerHeartbeat = seedClass == SeedClass.Many ? 2 : 5;
    }

    /// <summary>Machines that stand ready beyond the founders'.</summary>
    public int Spares { get; }

    /// <summary>How many of them are added as soon as there is a cluster.</summary>
    public int AddedAtOnce { get; }

    /// <summary>The first of them becomes an arbiter.</summary>
    public bool HasArbiter { get; }

    /// <summary>On how many machines, counted from the first, lock holders run.</summary>
    public int MachinesWithHolders { get; }

    /// <summary>How often a daemon looks at its clock.</summary>
    public double TicksPerHeartbeat { get; }

    public override string ToString() => $"{Spares} spares ({AddedAtOnce} at once{(HasArbiter ? ", one an arbiter" : "")})";
}
