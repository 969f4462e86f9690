namespace Cluster.Consensus;

/// <summary>The newest <see cref="Receipt"/> of each member that has been a voter. It is kept in memory only.</summary>
internal sealed class ReceiptBook(IGuardedReplica replica)
{
    private readonly SortedList<NodeId, Receipt> _receipts = [];

    /// <summary>Set when a receipt is added or replaced.</summary>
    public bool HasNews { get; set; }

    /// <summary>The default, which every log satisfies, if there is none.</summary>
    public Receipt Of(NodeId node) => _receipts.GetValueOrDefault(node);

    public Receipt[] ToArray() => [.. _receipts.Values.Where(receipt => replica.Configuration.IsMember(receipt.Node))];

    public void Add(Receipt receipt)
    {
        Receipt known = Of(receipt.Node);
        if (receipt.IsBeyond(known.Index, known.Term)
            && (receipt.Node == replica.Options.Self || replica.Configuration.IsMember(receipt.Node)))
        {
            _receipts[receipt.Node] = receipt;
            HasNews = true;
        }
    }

    /// <summary>On the leader: records what is both acknowledged and committed. The rest may yet be truncated.</summary>
    public void Collect()
    {
        RaftLog log = replica.Entries;
        foreach (NodeId voter in replica.Configuration.Voters)
        {
            LogIndex held = voter == replica.Options.Self ? log.DurableIndex : replica.MatchOf(voter);
            LogIndex index = held < replica.Commit ? held : replica.Commit;
            if (Mutants.IsOn(replica.Options.Mutations, RaftMutations.RemembersUnacknowledged))
            {
                index = replica.Commit;
            }

            if (index >= log.Before)
            {
                Add(new Receipt(voter, index, log.TermAt(index)));
            }
        }
    }
}
