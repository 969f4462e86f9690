using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only partial faults show.</content>
internal sealed partial record Mutant
{
    private static IEnumerable<Mutant> OfPartialFaults() =>
    [
        new("oldest-member-blamed", "L3", "blames the oldest member that has not acknowledged, although it only waits")
        {
            Membership = MembershipMutations.BlameOldestMember,
            World = SeedClass.MemberFaults,
        },
        new("late-while-commits-stopped", "L3", "takes members for late whose acknowledgements the leader can't commit")
        {
            Membership = MembershipMutations.CountWhileCommitsStopped,
            World = SeedClass.LogStalls,
        },
        new("holders-end-with-member", "S3", "takes the end of a lock server for the end of its clients")
        {
            Membership = MembershipMutations.IgnoreHolders,
            World = SeedClass.MemberFaults,
        },
        new("group-stall-unrecorded", "L4", "never records a hung member or a cut lock link")
        {
            Membership = MembershipMutations.HideStalls,
            World = SeedClass.MemberFaults,
        },
        new("log-stall-unrecorded", "L4", "never records that the log does not advance")
        {
            Membership = MembershipMutations.HideStalls,
            World = SeedClass.LogStalls,
        },
    ];
}
