using Cluster.Consensus;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>
/// A node whose disk was rolled back neither votes nor leads until it holds the committed entries again, unless the others are no
/// majority. No other node withholds its vote for that reason.
/// </summary>
internal sealed class RollbackChecker(RaftWorld world) : RaftChecker(world)
{
    public override string Rule => "rollback";

    public override void Sending(RaftProcess from, in RaftMessage message)
    {
        bool votes = message is { Kind: RaftMessageKind.VoteRequest }
            or { Kind: RaftMessageKind.VoteResponse or RaftMessageKind.PreVoteResponse, Granted: true };
        if (votes && IsBehind(from.Host) && World.FirstConfiguration.IsDecidedBy(node => node != from.Id))
        {
            Fail($"{from.Host.Name} votes in {message.Term}, but its disk was rolled back and lacks {from.Host.Forgotten}");
        }
    }

    public override void Stepped(RaftProcess process, in ReplicatedLogStatus status)
    {
        if (process.Host.Forgotten == LogIndex.Zero && process.Log.RolledBack.Contains(process.Id))
        {
            Fail($"{process.Host.Name} withholds its vote, but its disk was never rolled back");
        }
    }

    private static bool IsBehind(RaftHost host) => !host.Disk.SyncedLog.Covers(host.Forgotten);
}
