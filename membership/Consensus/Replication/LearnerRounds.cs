namespace Cluster.Consensus;

/// <summary>
/// Paces what a leader sends to many learners. When each of N members proposes an entry, an append for each entry and learner
/// would make N² messages. No commit waits for a learner, so they get what has accumulated in rounds. The first commit after a
/// quiet time starts a round at once.
/// </summary>
internal sealed class LearnerRounds
{
    private static readonly TimeSpan s_maxPause = TimeSpan.FromMilliseconds(50);
    private MonotonicTime _notBefore = MonotonicTime.DistantPast;

    /// <summary>When the next round begins; in the distant future while none is needed.</summary>
    public MonotonicTime Due { get; private set; } = MonotonicTime.DistantFuture;

    /// <summary>The end of the log at the last round. A learner that lacks an earlier entry catches up without pauses.</summary>
    public LogIndex Through { get; private set; }

    public void Request(MonotonicTime now) => Due = MonotonicTime.Min(Due, MonotonicTime.Max(now, _notBefore));

    public void Begin(LogIndex last, TimeSpan heartbeatInterval, MonotonicTime now)
    {
        (Through, Due) = (last, MonotonicTime.DistantFuture);
        _notBefore = now + (heartbeatInterval < s_maxPause ? heartbeatInterval : s_maxPause);
    }
}
