namespace Cluster.Consensus;

// What has to be on disk before it is told (S7). All writes share one sequence of tickets.
public sealed partial class RaftNode
{
    private readonly HeldMessages _held = new();
    private ulong _lastTicket;
    private ulong _persistedTicket;
    private ulong _hardStateTicket;

    private bool IsHardStateDurable => IsPersisted(_hardStateTicket);

    private HardState StoredState => new(_term, _rollback.Stored(_votedFor), _standoff);

    private LogIndex DurableIndex
    {
        get
        {
            LogIndex durable = _log.DurableIndex;
            if (Mutants.IsOn(_options.Mutations, RaftMutations.AcknowledgeBeforePersisted))
            {
                durable = _log.WrittenIndex;
            }

            if (Mutants.IsOn(_options.Mutations, RaftMutations.CountsOwnCopyEarly) && _role == LogRole.Leader)
            {
                durable = _log.WrittenIndex;
            }

            return durable;
        }
    }

    /// <inheritdoc/>
    public void Persisted(ulong ticket, MonotonicTime now)
    {
        Observe(now);
        Invariant.Check(ticket <= _lastTicket, "only writes that were asked for are reported");
        if (ticket <= _persistedTicket)
        {
            return;
        }

        StandoffPersisted(_persistedTicket, ticket);
        _persistedTicket = ticket;
        _log.Persisted(ticket);
        SnapshotPersisted(ticket);
        _held.Release(ticket, Effects.Messages);
        switch (_role)
        {
            case LogRole.Candidate:
                AskForVotesOnceDurable();
                break;
            case LogRole.Leader:
                AdvanceLeaderCommit();
                break;
        }

        if (IsHardStateDurable && _backoff.Synced(_now) && _leader.IsNone)
        {
            BackOff();
        }

        FlushProposals();
    }

    private void WriteHardState()
    {
        _hardStateTicket = ++_lastTicket;
        _backoff.Written(_now);
        Effects.Writes.Add(LogWrite.SaveHardState(_hardStateTicket, StoredState));
    }

    /// <summary>Asks for the write of entries that were just received.</summary>
    private void WriteEntries(EntryRange entries)
    {
        ulong ticket = ++_lastTicket;
        foreach (ref readonly LogEntry entry in entries.Span)
        {
            _log.Add(entry);
        }

        _log.Written(ticket, entries.Count);
        Effects.Writes.Add(LogWrite.Append(ticket, entries));
        NoteConfigurations(entries);
    }

    /// <summary>Asks for the write of what was proposed since the last time.</summary>
    private void WriteProposals()
    {
        while (_log.Unwritten is { IsEmpty: false } entries)
        {
            ulong ticket = ++_lastTicket;
            _log.Written(ticket, entries.Count);
            Effects.Writes.Add(LogWrite.Append(ticket, entries));
        }
    }

    private void WriteTruncation(LogIndex from)
    {
        bool mayRemove = from > _commit;
        if (Mutants.IsOn(_options.Mutations, RaftMutations.TruncatesOnStaleAppend))
        {
            mayRemove = true;
        }

        Invariant.Check(mayRemove, "a committed entry is never removed");
        _log.Truncate(from);
        Effects.Writes.Add(LogWrite.Truncate(++_lastTicket, from));
        if (_configurations.Truncate(from))
        {
            ApplyConfiguration();
        }
    }

    /// <summary>Sends once term and vote are on disk.</summary>
    private void Send(in RaftMessage message) =>
        SendAfter(_hardStateTicket, message with { Recollection = _rollback.RecollectionFor(message.Kind) });

    /// <summary>Sends once term, vote and the log up to <paramref name="index"/> are on disk.</summary>
    private void SendOnceDurable(LogIndex index, in RaftMessage message) =>
        SendAfter(Math.Max(_hardStateTicket, _log.TicketCovering(index)), message);

    private bool IsPersisted(ulong ticket)
    {
        bool isPersisted = ticket <= _persistedTicket;
        if (Mutants.IsOn(_options.Mutations, RaftMutations.AcknowledgeBeforePersisted))
        {
            isPersisted = true;
        }

        return isPersisted;
    }

    private void SendAfter(ulong ticket, in RaftMessage message)
    {
        if (IsPersisted(ticket))
        {
            Effects.Messages.Add(message);
        }
        else
        {
            _held.Add(ticket, message);
        }
    }
}
