using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// What a leader knows of one follower in its term. It is read off the answers to heartbeats and snapshot chunks, which mean the
/// same with every engine and release.
/// </summary>
internal sealed class FollowerProgress
{
    private LogIndex _received;
    private long _snapshotOffset;
    private StallReport? _report;
    private MonotonicTime _reportValidUntil = MonotonicTime.DistantPast;

    /// <summary>The follower's disk equals the leader's log up to here.</summary>
    public LogIndex Match { get; private set; }

    /// <summary>It holds entries in memory that are not on its disk.</summary>
    public bool HasUnsynced => _received > Match;

    /// <summary>Runs while it lacks entries and takes none.</summary>
    public StallTimer Timer { get; } = new();

    public void Answered(in RaftMessage answer)
    {
        // Any change is progress: a follower that lost its disk begins again from below.
        bool isHeartbeat = answer.Kind == RaftMessageKind.HeartbeatResponse;
        if (isHeartbeat ? answer.Match != Match : answer.Offset != _snapshotOffset)
        {
            Timer.Stop();
        }

        if (isHeartbeat)
        {
            (Match, _received) = (answer.Match, answer.Received);
        }
        else
        {
            _snapshotOffset = answer.Offset;
        }
    }

    public void Reported(StallReport report, MonotonicTime validUntil) => (_report, _reportValidUntil) = (report, validUntil);

    /// <summary>Its newest report; null if that is too old.</summary>
    public StallReport? Report(MonotonicTime now) => now < _reportValidUntil ? _report : null;
}
