using Cluster.Consensus;

namespace Cluster.Simulation;

/// <content>Mutants of the guard against rolled-back disks.</content>
internal sealed partial record Mutant
{
    /// <summary>It shows only in seeds whose nodes exchange receipts.</summary>
    public bool NeedsReceipts { get; init; }

    private static IEnumerable<Mutant> OfRollbacks() =>
    [
        OfRollback("rolled-back-voter-counted", "votes before it has caught up", RaftMutations.VotesWhileRolledBack),
        OfRollback("receipts-ignored", "only the leader can reveal a rolled-back disk", RaftMutations.IgnoresReceipts),
        OfRollback("lag-taken-for-rollback", "a voter that only lags withholds its vote", RaftMutations.RemembersUnacknowledged),
    ];

    private static Mutant OfRollback(string name, string mistake, RaftMutations mutation) =>
        new(name, "rollback", mistake) { Raft = mutation, NeedsReceipts = true };
}
