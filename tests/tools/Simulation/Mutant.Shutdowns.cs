using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only the shutdown of a whole cluster shows.</content>
internal sealed partial record Mutant
{
    private static IEnumerable<Mutant> OfShutdowns() =>
    [
        OfShutdown("exits-with-needed-vote", "L3", "takes the quorum from nodes that hold locks", RestartMutations.ExitWithVote),
        OfShutdown("vote-not-handed-over", "L3", "exits as a voter after its wait", RestartMutations.KeepVote),
        OfShutdown("stranded-node-fenced", "L3", "fences the last node for booting late", RestartMutations.ForgetStranded),
        OfShutdown("stranded-holder-spared", "L2", "never fences a stranded holder", RestartMutations.SpareStrandedHolder),
        OfShutdown("stranded-for-ever", "L2", "excuses a crash long after a shutdown", RestartMutations.StayStranded),
    ];

    private static Mutant OfShutdown(string name, string promise, string mistake, RestartMutations mutation) =>
        new(name, promise, mistake) { Restart = mutation, World = SeedClass.Disturbances, Suits = static plan => plan.ShutsDown };
}
