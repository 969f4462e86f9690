using Cluster.Consensus;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>Check-quorum (thesis §6.2): a leader that no majority has answered for a greatest election timeout gives up at its next tick.</summary>
internal sealed class CheckQuorumChecker(RaftWorld world) : RaftChecker(world)
{
    // By term. The stamp of a majority's newest answer, and the first tick after its arrival.
    private readonly Dictionary<Term, (MonotonicTime Stamp, MonotonicTime SeenAt)> _answers = [];

    public override string Rule => "check-quorum";

    public override void Ticked(RaftProcess process, MonotonicTime now)
    {
        ReplicatedLogStatus status = process.Log.Status;
        if (!status.IsLeader)
        {
            return;
        }

        if (!_answers.TryGetValue(status.Term, out var answer) || answer.Stamp != status.ConfirmedAt)
        {
            _answers[status.Term] = answer = (status.ConfirmedAt, now);
        }

        // The first answers may take as long as the votes did.
        MonotonicTime firstDue = status.LeaderSince + (status.LeaderSince - status.ConfirmedAt);
        if (now > MonotonicTime.Max(answer.SeenAt, firstDue) + process.Timing.ElectionTimeoutMax)
        {
            Fail($"{process.Host.Name} still leads {status.Term}, though no majority has answered it for {(now - status.ConfirmedAt).TotalMilliseconds:F0} ms");
        }
    }
}
