using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only machines with a workload show.</content>
internal sealed partial record Mutant
{
    private static IEnumerable<Mutant> OfReleases() =>
    [
        OfRelease(
            "released-on-any-evidence", "S10", "releases after a mere fabric cut", ToleranceMutations.ReleaseOnAnyEvidence) with
        {
            Suits = static plan => plan is { HasWorkloads: true, Devices.CutsOff: true },
        },
        OfRelease(
            "released-after-rejoin", "S10", "releases a node that has rejoined", ToleranceMutations.KeepOwingAfterRejoin),
        OfRelease(
            "powered-on-before-release", "S10", "does not wait for the release", ToleranceMutations.PowerOnAheadOfRelease),
        OfRelease(
            "release-awaited-for-ever", "L2", "keeps off a node that the release needs", ToleranceMutations.AwaitReleaseForEver),
    ];

    private static Mutant OfRelease(string name, string promise, string mistake, ToleranceMutations mutation) =>
        new(name, promise, mistake) { Tolerance = mutation, World = SeedClass.Swarm, Suits = static plan => plan.HasWorkloads };
}
