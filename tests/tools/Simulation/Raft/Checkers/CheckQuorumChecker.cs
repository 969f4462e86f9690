using Cluster.Consensus;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>Check-quorum (thesis §6.2): a leader that no majority has answered for a greatest election timeout gives up at its next tick.</summary>
internal sealed class CheckQuorumChecker(RaftWorld world) : RaftChecker(world)
{
    // By term. The stamp that a majority has answered, and when it last rose. It falls when the voters change, so it is read
    // after every step: between two ticks it can rise and fall back.
    private readonly Dictionary<Term, (MonotonicTime Stamp, MonotonicTime RoseAt)> _answers = [];

    public override string Rule => "check-quorum";

    public override void Stepped(RaftProcess process, in ReplicatedLogStatus status)
    {
        if (status.IsLeader)
        {
            Observe(status, process.Host.Clock.Now);
        }
    }

    public override void Ticked(RaftProcess process, MonotonicTime now)
    {
        ReplicatedLogStatus status = process.Log.Status;
        if (status.IsLeader && now - Observe(status, now) is var silence && silence > process.Timing.ElectionTimeoutMax)
        {
            Fail($"{process.Host.Name} still leads {status.Term}, though no majority has answered it for {silence.TotalMilliseconds:F0} ms");
        }
    }

    private MonotonicTime Observe(in ReplicatedLogStatus status, MonotonicTime now)
    {
        // The first answers may take as long as the votes did.
        MonotonicTime roseAt = !_answers.TryGetValue(status.Term, out var last) ? now + (now - status.ConfirmedAt)
            : status.ConfirmedAt > last.Stamp ? MonotonicTime.Max(now, last.RoseAt)
            : last.RoseAt;
        _answers[status.Term] = (status.ConfirmedAt, roseAt);
        return roseAt;
    }
}
