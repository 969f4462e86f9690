namespace Cluster.Consensus;

/// <summary>What other members have lately reported of their own logs.</summary>
internal sealed class PeerLogs(IGuardedReplica replica)
{
    private readonly SortedList<NodeId, Report> _reports = [];

    public IEnumerable<NodeId> RolledBack => _reports.Keys.Where(IsRolledBack);

    public void Take(in RaftMessage reminder, bool isRolledBack)
    {
        if (replica.Configuration.IsMember(reminder.From))
        {
            _reports[reminder.From] = new Report(reminder.Index, reminder.LogTerm, isRolledBack, replica.Now);
        }
    }

    /// <summary>Whether the voters with intact disks are no majority, and every voter has reported no newer log.</summary>
    /// <param name="isSelfRolledBack">Whether this node's disk was rolled back.</param>
    public bool IsLastResort(bool isSelfRolledBack)
    {
        (ClusterConfiguration configuration, RaftLog log) = (replica.Configuration, replica.Entries);
        NodeId self = replica.Options.Self;
        return !configuration.IsDecidedBy(voter => !(voter == self ? isSelfRolledBack : IsRolledBack(voter)))
            && configuration.Voters.Concat(configuration.OutgoingVoters).All(voter => voter == self || IsNotAhead(voter));

        bool IsNotAhead(NodeId voter) => Recent(voter) is { } report
            && !new Receipt(voter, report.LastIndex, report.LastTerm).IsBeyond(log.LastIndex, log.LastTerm);
    }

    private bool IsRolledBack(NodeId node) => Recent(node) is { IsRolledBack: true };

    private Report? Recent(NodeId node) =>
        _reports.TryGetValue(node, out Report report) && replica.Now < report.At + (2 * replica.Options.ElectionTimeoutMax)
            ? report
            : null;

    private readonly record struct Report(LogIndex LastIndex, Term LastTerm, bool IsRolledBack, MonotonicTime At);
}
