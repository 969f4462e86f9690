using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only the fences of running nodes show.</content>
internal sealed partial record Mutant
{
    private static IEnumerable<Mutant> OfGate() =>
    [
        new("second-machine-fenced", "L8", "fences another running node for a lock space that has not recovered")
        {
            Tolerance = ToleranceMutations.FenceAgainForOneCause,
            World = SeedClass.Swarm,
            Suits = FencesLateMembers,
        },
        new("held-fence-ends-lease", "L8", "declares a running node down although its fence is held")
        {
            Tolerance = ToleranceMutations.HeldFenceEndsLease,
            World = SeedClass.Swarm,
            Suits = FencesLateMembers,
        },
        new("late-members-skip-window", "governor", "applies the window only to silent nodes")
        {
            Tolerance = ToleranceMutations.RunningNodesSkipWindow,
            World = SeedClass.Swarm,
            Suits = static plan => FencesLateMembers(plan) && plan.Devices.WindowMax == 1,
        },
    ];

    private static bool FencesLateMembers(SeedPlan plan) => plan.NodeCount > 2 && plan.LateMember == LateMember.Fence;
}
