using Cluster.Locks.Mastering;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants of the real lock core, and of its seam with the groups.</content>
internal sealed partial record Mutant
{
    public LockSpaceMutations Locks { get; init; }

    public MoveMutations Moves { get; init; }

    /// <summary>The lock core's host starts a generation of its own as soon as a member has departed.</summary>
    public bool RecoversBeforeStart { get; init; }

    /// <summary>The lock core's host ignores renewals of the node's lease.</summary>
    public bool KeepsFirstLease { get; init; }

    /// <summary>Only the seeds from <see cref="SeedRun.FirstWithLocks"/> on show it.</summary>
    public bool NeedsLocks =>
        RecoversBeforeStart || KeepsFirstLease || Locks != LockSpaceMutations.None || Moves != MoveMutations.None;

    private static IEnumerable<Mutant> OfLocks() =>
    [
        new("locks-recovered-before-start", "S3", "recovers a lock space when its group stops, before the group has started")
        {
            RecoversBeforeStart = true,
            Rules = ["S8"],
        },
        new("lock-granted-without-lease", "S2", "grants locks after the node's lease has expired")
        {
            Locks = LockSpaceMutations.IgnoreLease,
        },
        new("lock-token-without-generation", "S6", "leaves the group's generation out of fencing tokens")
        {
            Locks = LockSpaceMutations.ForgetGenerationInTokens,
        },
        new("lock-lease-not-renewed", "L2", "never hands a renewed lease to the lock core")
        {
            KeepsFirstLease = true,
            Symptom = "lock requests are not granted",
        },
        new("late-move-trusted", "S8", "takes the sender of a move that was given up for the master, however late its message")
        {
            Moves = MoveMutations.TrustLateMoves,
            Rules = ["audit"],
            World = SeedClass.MemberSwarm,
            Suits = plan => plan.HasOnlySlowLockLinks,
        },
    ];
}
