using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Makes a leader step down when the fault is its own disk or links, and another voter is shown to do better.</summary>
/// <remarks>
/// <para>
/// Stepping down on suspicion would break L3. This leader still grants leases, whereas a new one grants none before it has been
/// elected and has committed an entry, and both need the links and disks that are in doubt. So the other voters first probe their
/// links to each other. The leader steps down only if one of them reaches a majority that does not include the leader.
/// </para>
/// <para>
/// A transfer is of no use, because it must first bring the successor up to date. In the election this node's log is the longest,
/// so it asks for no votes for a while. Neither touches safety: a leader may step down, and messages may be lost, at any time.
/// </para>
/// </remarks>
internal sealed class StallStepDown(NodeId self, StallTimes times, DutyLog log, CommitWatch commits)
{
    /// <summary>A voter that lacks more committed entries would delay a new leader's first commit, and so the leases.</summary>
    private const ulong MaxLag = 1000;

    /// <summary>The pause between two step-downs of one node doubles from 2 to 64 times the stall limit.</summary>
    private const int MaxDoublings = 5;

    private const int ElectionsToSitOut = 4;

    private MonotonicTime _notBefore = MonotonicTime.DistantPast;
    private MonotonicTime _standsBackUntil = MonotonicTime.DistantPast;
    private int _doublings;

    /// <summary>Whether this node is to leave the election to the others.</summary>
    public bool IsStandingBack(MonotonicTime now) => now < _standsBackUntil;

    /// <returns>The size of the probes that the other voters are to exchange; 0 for none.</returns>
    public uint Tick(LogStall stall, LogIndex commit, MonotonicTime now)
    {
        ClusterConfiguration configuration = log.Configuration;
        if (now < _notBefore || !configuration.IsDecidedBy(voter => IsFit(voter, commit, now)))
        {
            return 0;
        }

        List<NodeId> fit = [.. configuration.Members.Where(node => configuration.IsVoter(node) && IsFit(node, commit, now))];
        List<NodeId> cutOff = fit.FindAll(voter => IsCutOff(stall, voter));
        if (!stall.CommitsStopped && cutOff.Count == 0)
        {
            return 0;
        }

        // With equal logs a new leader sends only an empty entry, and the entry that is stuck here is dropped. That ends the
        // stall even where no link carries large packets.
        bool isSmallEnough = stall.CommitsStopped && fit.TrueForAll(voter => MatchOf(voter) == MatchOf(fit[0]));
        uint bytes = isSmallEnough ? LinkProber.SmallProbe : LinkProber.LargeProbe;

        // The leader can't choose its successor, and one that wins but can't commit grants no leases.
        if (fit.Exists(voter => CouldWin(voter) && !CouldCommit(voter, fit, bytes, now)))
        {
            return bytes;
        }

        foreach (NodeId candidate in fit)
        {
            if (commits.Of(candidate).Report(now) is not { } report || report.ProbeBytes < bytes)
            {
                continue;
            }

            bool Follows(NodeId voter) => voter == candidate
                || (fit.Contains(voter) && report.Reached.Contains(voter) && MatchOf(voter) <= MatchOf(candidate));

            // While commits go on, a change of leader is worth it only if it helps every voter that is cut off.
            if (configuration.IsDecidedBy(Follows) && (stall.CommitsStopped || cutOff.TrueForAll(Follows)))
            {
                StepDown(now);
                return 0;
            }
        }

        return bytes;
    }

    private static bool IsCutOff(LogStall stall, NodeId voter) =>
        stall.Nodes.Any(node => node.Node == voter && node.Cause is LogStallCause.Replication or LogStallCause.Forwarding);

    private bool CouldWin(NodeId node) =>
        log.Configuration.IsDecidedBy(voter => (voter == self ? log.Status.LastIndex : MatchOf(voter)) <= MatchOf(node));

    // A voter with the same log needs only an empty entry.
    private bool CouldCommit(NodeId node, List<NodeId> fit, uint bytes, MonotonicTime now) =>
        log.Configuration.IsDecidedBy(voter => fit.Contains(voter)
            && (MatchOf(voter) == MatchOf(node)
                || (commits.Of(node).Report(now) is { } report && report.ProbeBytes >= bytes && report.Reached.Contains(voter))));

    private LogIndex MatchOf(NodeId voter) => commits.Of(voter).Match;

    private bool IsFit(NodeId voter, LogIndex commit, MonotonicTime now) =>
        voter != self
        && now - log.HeardAt(voter) < times.Election
        && MatchOf(voter) + MaxLag >= commit
        && commits.Of(voter).Report(now) is not { IsDiskHung: true };

    private void StepDown(MonotonicTime now)
    {
        bool isRepeated = now < _notBefore + Pause(MaxDoublings);
        _doublings = isRepeated ? Math.Min(_doublings + 1, MaxDoublings) : 0;
        _notBefore = now + Pause(_doublings);
        _standsBackUntil = now + (ElectionsToSitOut * times.Election);
        log.StepDown(now);
    }

    private TimeSpan Pause(int doublings) => times.Limit * (2 << doublings);
}
