using Cluster.Consensus;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>
/// S7 (<see cref="DurableWord"/>). No node votes for two in one term, but for one that came back with an empty disk after its vote was taken from it; and none by a configuration of its former life.
/// </summary>
internal sealed class VoteChecker(RaftWorld world) : RaftChecker(world)
{
    private readonly SortedDictionary<NodeId, SortedDictionary<Term, NodeId>> _votes = [];

    public override string Rule => DurableWord.Rule;

    /// <summary>Called when somebody gives a vote to another.</summary>
    public Action<RaftProcess>? Voted { get; set; }

    public override void Sending(RaftProcess from, in RaftMessage message)
    {
        DurableWord.Require(from.Host, message);
        switch (message.Kind)
        {
            case RaftMessageKind.PreVoteRequest:
                RequireKnowledge(from, message.Term);
                break;
            case RaftMessageKind.VoteRequest:
                RequireKnowledge(from, message.Term);
                RequireOne(from, message.Term, from.Id);
                break;
            case RaftMessageKind.VoteResponse when message.Granted:
                RequireKnowledge(from, message.Term);
                RequireOne(from, message.Term, message.To);
                Voted?.Invoke(from);
                break;
        }
    }

    public override void Committed(RaftProcess at, in LogEntry entry, bool first)
    {
        if (first && entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span, out ClusterConfiguration configuration))
        {
            foreach (RaftHost host in World.RaftHosts)
            {
                if (!host.HasLost || configuration.IsVoter(host.Id))
                {
                    continue;
                }

                // What its former life voted in later terms elects nobody: whoever stood there then lacks this entry, and a majority without the host has it and votes for nobody who lacks it.
                _votes.Remove(host.Id);
                if (host.IsWiped)
                {
                    host.LoseVote(entry.Index);
                }
            }
        }
    }

    private void RequireKnowledge(RaftProcess from, Term term)
    {
        LogIndex known = from.Host.Disk.QueuedLog.LastIndex;
        if (known < from.Host.RemovedAt)
        {
            throw new ViolationException(
                "election safety",
                $"{from.Host.Name} came back with an empty disk and stands or votes in {term} although it has the log only up to {known}; {(from.Host.IsWiped ? "its number still has the vote that it has forgotten" : $"it was removed at {from.Host.RemovedAt}")}");
        }
    }

    private void RequireOne(RaftProcess from, Term term, NodeId candidate)
    {
        if (!_votes.TryGetValue(from.Id, out SortedDictionary<Term, NodeId>? given))
        {
            given = [];
            _votes.Add(from.Id, given);
        }

        if (!given.TryAdd(term, candidate) && given[term] != candidate)
        {
            throw new ViolationException("election safety", $"{from.Host.Name} votes for {candidate} in {term} and for {given[term]}");
        }
    }
}
