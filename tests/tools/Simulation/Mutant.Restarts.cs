using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only a restart of a daemon shows.</content>
internal sealed partial record Mutant
{
    public RestartMutations Restart { get; init; }

    private static IEnumerable<Mutant> OfRestarts() =>
    [
        OfRestart("grace-ignored", "L3", "declares a node down that has announced a restart", RestartMutations.IgnoreGrace),
        OfRestart("grace-ignored-by-peer", "L3", "fences the other of two while it restarts", RestartMutations.IgnoreGrace) with
        {
            Suits = static plan => plan.Quorum.TwoNode,
        },
        OfRestart("grace-without-end", "L2", "waits for a restarting daemon without limit", RestartMutations.WaitWithoutLimit),
        OfRestart("late-while-restarting", "L3", "blames members whose daemon restarts", RestartMutations.CountDuringRestart),
        OfRestart("grace-taken-for-lease", "S2", "lets members grant throughout the grace", RestartMutations.LeaseThroughGrace),
        OfRestart("grace-taken-for-evidence", "S3", "gives locks away when the grace ends", RestartMutations.GraceEndIsEvidence),
        OfRestart("resumed-after-down", "S5", "resumes an incarnation that was declared down", RestartMutations.ResumeAfterDown),
        OfRestart("switched-off-awaited", "L2", "waits for a node that it switched off", RestartMutations.AwaitSwitchedOff) with
        {
            World = SeedClass.ColdStarts,
            Suits = static plan => plan.LosesOutcome && plan.RequiredEvidence(plan.Groups[1]) == Evidence.ObservedOff,
        },
    ];

    private static Mutant OfRestart(string name, string promise, string mistake, RestartMutations mutation) =>
        new(name, promise, mistake) { Restart = mutation, World = SeedClass.Restarts, Suits = plan => !plan.Quorum.TwoNode };
}
