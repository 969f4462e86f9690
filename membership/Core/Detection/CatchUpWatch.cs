using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A daemon asks for its lease only once it has read its own join or resumption in the log. Until then, each step towards that
/// entry is its sign of life (L5). Other answers to the engine are none: they name no incarnation, and could go on for ever.
/// </summary>
internal sealed class CatchUpWatch(SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts)
{
    /// <summary>A start needs two at most. A daemon that resumes more often and asks for no lease keeps crashing.</summary>
    private const int MaxResumptions = 4;

    private readonly NodeMap<Reader> _readers = new();

    /// <summary>Followers take note too, in case they come to lead.</summary>
    public void Applied(Command command, CommandOutcome outcome, in LogEntry entry, MonotonicTime now)
    {
        // A daemon sends its request again until it has read it. The copies are neither progress nor further starts.
        if (outcome.Index != entry.Index.Value)
        {
            return;
        }

        // A daemon that is behind may not know the count of resumptions. It asks again when it has read the refusal.
        uint? number = command.NodeResume is { } resume && (outcome.Accepted || outcome.Code == OutcomeCode.Stale) ? resume.Node
            : outcome.Id == entry.Index.Value ? command.NodeJoin?.Node
            : null;
        if (number is not null && state.FindNode(new NodeId(number.Value)) is { } node)
        {
            Reader reader = _readers[node.Id] = new Reader(node.Incarnation, entry.Index);
            if (command.NodeResume is not null)
            {
                contacts.Of(node.Id).Resumptions++;
                NoteAlive(node.Id, reader, entry.Term, now);
            }
        }
    }

    public void Observe(in RaftMessage answer, MonotonicTime now)
    {
        // These two mean the same with every engine and release.
        if (answer.Kind is not (RaftMessageKind.HeartbeatResponse or RaftMessageKind.SnapshotResponse)
            || !_readers.TryGetValue(answer.From, out Reader? reader)
            || reader.Match >= reader.Goal)
        {
            return;
        }

        if (answer.Match > reader.Match)
        {
            (reader.Match, reader.Offset) = (answer.Match, 0);
        }
        else if (answer.Offset > reader.Offset)
        {
            reader.Offset = answer.Offset;
        }
        else
        {
            return;
        }

        if (reader.Match < reader.Goal)
        {
            NoteAlive(answer.From, reader, answer.Term, now);
        }
    }

    private void NoteAlive(NodeId id, Reader reader, Term term, MonotonicTime now)
    {
        if (settings.Timing.Tolerance > TimeSpan.Zero
            && contacts.Of(id).Resumptions <= MaxResumptions
            && log.Status is { IsLeader: true } status && status.Term == term
            && state.FindNode(id) is { Successor: null } node && node.Incarnation == reader.Incarnation)
        {
            contacts.Of(id).AliveAt = now;
        }
    }

    private sealed record Reader(Incarnation Incarnation, LogIndex Goal)
    {
        public LogIndex Match { get; set; }

        /// <summary>The furthest that a snapshot has come, so that a transfer which keeps failing does not count.</summary>
        public long Offset { get; set; }
    }
}
