using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants of what a group owes to any member.</content>
internal sealed partial record Mutant
{
    public ForgettingMutations Forgetting { get; init; }

    private static IEnumerable<Mutant> OfGroups() =>
    [
        new("unrecovered-departure-dropped", "departures", "names a departure only to the members of that moment")
        {
            Forgetting = ForgettingMutations.DropUnrecovered,
            World = SeedClass.Swarm,
        },
    ];
}
