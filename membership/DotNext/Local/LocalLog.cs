namespace Cluster.DotNext;

/// <summary>
/// Term, vote, entries and configurations in memory, and the writes that make them durable. DotNext never waits for these writes;
/// the messages that depend on them do (S7).
/// </summary>
internal sealed class LocalLog
{
    // Stands in the place of the vote, as in the built-in engine's log.
    private static readonly NodeId s_newcomerMark = new(uint.MaxValue);

    private readonly Replica _replica;
    private readonly HeldMessages _held = new();
    private ulong _lastTicket;
    private ulong _persistedTicket;
    private ulong _hardStateTicket;
    private TaskCompletionSource? _hardStateSynced;

    public LocalLog(Replica replica, RecoveredLog recovered)
    {
        _replica = replica;
        Backoff = new ElectionBackoff(replica.Options.Seed);
        Entries = new RaftLog(recovered);
        (Term, VotedFor, _) = recovered.HardState;
        Invariant.Check(Term >= Entries.LastTerm, "a term is on disk before an entry of it");
        bool isEmpty = recovered.HardState == default && recovered.Snapshot is null && recovered.Entries.Count == 0;
        IsNewcomer = VotedFor == s_newcomerMark || (isEmpty && !replica.Options.Voters.Contains(replica.Self));
        Commit = recovered.Snapshot?.Meta.Index ?? LogIndex.Zero;
        Configurations = new ConfigurationHistory(
            Commit, recovered.Snapshot?.Meta.Configuration ?? new ClusterConfiguration(replica.Options.Voters));
        foreach (LogEntry entry in recovered.Entries.Where(entry => entry.Index > Commit))
        {
            NoteConfiguration(entry);
        }
    }

    public RaftLog Entries { get; }

    public ElectionBackoff Backoff { get; }

    public bool IsHardStateDurable => _hardStateTicket <= _persistedTicket;

    public ConfigurationHistory Configurations { get; }

    /// <summary>The newest in the log, committed or not.</summary>
    public ClusterConfiguration Configuration => Configurations.Newest;

    public Term Term { get; private set; }

    public NodeId VotedFor { get; private set; }

    public LogIndex Commit { get; private set; }

    /// <summary>
    /// This node came in with an empty log. It may pass configurations in which its number had a vote, so it neither votes nor
    /// stands until the leader has confirmed that it holds the present one.
    /// </summary>
    public bool IsNewcomer { get; set; }

    public void SaveHardState(Term term, NodeId votedFor)
    {
        Invariant.Check(term >= Term, "terms only grow");
        if (term > Term)
        {
            _replica.EndTenure();
            Backoff.TermBegan();
        }

        Backoff.Written(_replica.Now);
        Term = term;
        VotedFor = IsNewcomer && term > Term.Zero ? s_newcomerMark : votedFor;
        _hardStateTicket = Write(LogWrite.SaveHardState(NextTicket(), new HardState(Term, _replica.Rollback.Stored(VotedFor))));
    }

    /// <summary>Completes when the term and vote that were just saved are on disk.</summary>
    public Task HardStateSynced() =>
        (_hardStateSynced ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>The node ends: no write will be reported any more.</summary>
    public void Abandon() =>
        (_hardStateSynced ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetCanceled();

    public void Append(ReadOnlySpan<LogEntry> entries)
    {
        foreach (ref readonly LogEntry entry in entries)
        {
            Entries.Add(entry);
            NoteConfiguration(entry);
        }

        while (Entries.Unwritten is { IsEmpty: false } unwritten)
        {
            Entries.Written(Write(LogWrite.Append(NextTicket(), unwritten)), unwritten.Count);
        }
    }

    /// <summary>
    /// Takes a leader's entries. Only a conflict truncates (Raft §5.3): a late request must not undo an acknowledgement.
    /// </summary>
    public void Merge(ReadOnlySpan<LogEntry> entries)
    {
        int known = 0;
        while (known < entries.Length && IsKnown(entries[known]))
        {
            known++;
        }

        if (known < entries.Length && entries[known].Index <= Entries.LastIndex)
        {
            Truncate(entries[known].Index);
        }

        Append(entries[known..]);
    }

    public void CommitThrough(LogIndex index)
    {
        Invariant.Check(index <= Entries.LastIndex, "only entries in the log are committed");
        while (Commit < index)
        {
            Commit = Commit.Next;
            Backoff.Committed();
            _replica.Outbox.Committed.Add(Entries[Commit]);
            _replica.Gate.Ask(Errands.News);
        }
    }

    /// <summary>Has the log begin with a saved snapshot whose last entry it holds.</summary>
    public void Shorten(SnapshotMeta snapshot, LogIndex keepFrom)
    {
        CommitThrough(snapshot.Index);
        Write(LogWrite.UseSnapshot(NextTicket(), snapshot, keepFrom, replacesLog: false));
        Configurations.DropBefore(snapshot.Index);
        Entries.DropThrough(keepFrom - 1);
    }

    /// <summary>Puts a saved snapshot in the place of the whole log.</summary>
    public void Replace(Snapshot snapshot)
    {
        SnapshotMeta meta = snapshot.Meta;
        ulong ticket = Write(LogWrite.UseSnapshot(NextTicket(), meta, meta.Index.Next, replacesLog: true));
        Entries.Replace(ticket, meta.Index, meta.Term);
        Configurations.Restart(meta.Index, meta.Configuration);
        Commit = meta.Index;
        _replica.Outbox.Committed.Clear();
        _replica.Outbox.Restored = snapshot;
        _replica.Gate.Ask(Errands.News | Errands.Drive);
    }

    public void Persisted(ulong ticket)
    {
        Invariant.Check(ticket <= _lastTicket, "only writes that were asked for are reported");
        _persistedTicket = Math.Max(_persistedTicket, ticket);
        Entries.Persisted(ticket);
        _held.Release(ticket, _replica.Outbox.Messages);
        if (IsHardStateDurable && Backoff.Synced(_replica.Now))
        {
            _replica.Elections.Synced();
            _hardStateSynced?.TrySetResult();
            _hardStateSynced = null;
        }
    }

    /// <summary>Sends once term and vote are on disk.</summary>
    public void Send(in RaftMessage message)
    {
        ulong ticket = _hardStateTicket;
        if (Mutants.IsOn(_replica.Mutations, DotNextMutations.HeartbeatsWaitForDisk)
            && message.Kind == RaftMessageKind.HeartbeatResponse)
        {
            ticket = _lastTicket;
        }

        RaftMessage sent = message with { Recollection = _replica.Rollback.RecollectionFor(message.Kind) };
        if (ticket > _persistedTicket)
        {
            _held.Add(ticket, sent);
            return;
        }

        _replica.Outbox.Messages.Add(sent);
        _replica.Gate.Ask(Errands.Output);
    }

    private bool IsKnown(in LogEntry entry)
    {
        bool isKnown = entry.Index <= Entries.Before || Entries.Matches(entry.Index, entry.Term);
        if (Mutants.IsOn(_replica.Mutations, DotNextMutations.TruncatesOnOverlap))
        {
            isKnown = entry.Index <= Commit;
        }

        return isKnown;
    }

    private void Truncate(LogIndex from)
    {
        Invariant.Check(from > Commit, "a committed entry is never removed");
        Entries.Truncate(from);
        Write(LogWrite.Truncate(NextTicket(), from));
        if (Configurations.Truncate(from))
        {
            _replica.Gate.Ask(Errands.Drive);
        }
    }

    private void NoteConfiguration(in LogEntry entry)
    {
        if (entry.Kind == EntryKind.Configuration)
        {
            bool isValid = ConfigurationCodec.TryDecode(entry.Payload.Span, out ClusterConfiguration configuration);
            Invariant.Check(isValid, "a configuration is checked before it is taken into the log");
            Configurations.Add(entry.Index, configuration);
            _replica.Gate.Ask(Errands.Drive);
        }
    }

    private ulong NextTicket() => ++_lastTicket;

    private ulong Write(in LogWrite write)
    {
        _replica.Outbox.Writes.Add(write);
        _replica.Gate.Ask(Errands.Output);
        return write.Ticket;
    }
}
