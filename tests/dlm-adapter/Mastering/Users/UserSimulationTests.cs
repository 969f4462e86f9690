using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

[CpuBound]
public sealed class UserSimulationTests
{
    private static readonly int Seeds =
        int.TryParse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS"), out int seeds) ? seeds : 200;

    [Fact]
    public void Orphans_and_unrecorded_grants_keep_the_promises_of_locks()
    {
        HashSet<string> wanted =
        [
            "released unrecorded", "no orphan", "orphan Held", "orphan Converting", "restored", "lent",
            "adoption accepted", "adoption NotFound", "adoption NotAvailable",
        ];
        Assert.Superset(wanted, Run(default, default));
    }

    [Theory]
    [InlineData(LockTableMutations.OrphansLost, "orphan lost")]
    [InlineData(LockTableMutations.OrphansInAnyMode, "adoption")]
    public void A_mutant_of_the_orphan_rules_is_caught(LockTableMutations mutation, string promise) =>
        AssertCaught(promise, mutation, default);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(UserLockMutations.UnrecordedTokensReused), "S6")]
    [InlineData(nameof(UserLockMutations.UnrecordedHolderIgnored), "S8")]
    [InlineData(nameof(UserLockMutations.OrphanKeepsConverting), "orphan waits")]
    [InlineData(nameof(UserLockMutations.EntryNotRecalled), "entry")]
    public void A_mutant_of_the_users_locks_is_caught(string mutation, string promise) =>
        AssertCaught(promise, default, Enum.Parse<UserLockMutations>(mutation));

    private static void AssertCaught(string promise, LockTableMutations ofOrphans, UserLockMutations ofUsers) =>
        Assert.StartsWith(promise, Assert.Throws<Violation>(() => Run(ofOrphans, ofUsers)).Message, StringComparison.Ordinal);

    private static HashSet<string> Run(LockTableMutations ofOrphans, UserLockMutations ofUsers)
    {
        HashSet<string> reached = [];
        for (int seed = 1; seed <= Seeds; seed++)
        {
            UserSimulation simulation = new(seed, ofOrphans, ofUsers);
            if (Record.Exception(simulation.Run) is { } failure)
            {
                throw new Violation($"{failure.Message} (seed {seed})\n{failure.StackTrace}");
            }

            reached.UnionWith(simulation.Reached);
        }

        return reached;
    }
}
