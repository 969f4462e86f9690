using System.Runtime.CompilerServices;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using IStateMachine = DotNext.Net.Cluster.Consensus.Raft.StateMachine.IStateMachine;
using StockLog = DotNext.Net.Cluster.Consensus.Raft.StateMachine.WriteAheadLog;

namespace Cluster.DotNext;

/// <summary>This project's log as DotNext's persistent state.</summary>
/// <remarks>
/// <see cref="IPersistentState"/> has an internal setter, so it can be implemented only by deriving from DotNext's own log.
/// Nothing else of the base class is used, and its constructor, which would create files and start tasks, is never run.
/// </remarks>
internal sealed class AuditTrail : StockLog, IPersistentState
{
    private Replica _replica;

    // DotNext commits a follower's log right after it has appended to it, under its lock; every other commit is a leader's.
    private bool _hasJustFollowed;

    private AuditTrail(Replica replica, Options options, IStateMachine machine)
        : base(options, machine) => _replica = replica;

    long IPersistentState.Term => Read(static log => log.Term.Value);

    int IPersistentState.Version => 0;

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    long IAuditTrail.LastCommittedEntryIndex => Read(static log => log.Commit.Value);

    long IAuditTrail.LastEntryIndex => Read(static log => log.Entries.LastIndex.Value);

    private LocalLog Log => _replica.Log;

    public static AuditTrail Over(Replica replica)
    {
        var trail = (AuditTrail)RuntimeHelpers.GetUninitializedObject(typeof(AuditTrail));
        trail._replica = replica;
        return trail;
    }

    Task IAuditTrail.InitializeAsync(CancellationToken token) => Task.CompletedTask;

    // The candidate is taken from the request, not from DotNext: see EngineCluster.DecideVoteAsync.
    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        return Log.VotedFor.IsNone || Log.VotedFor == _replica.Elections.Candidate;
    }

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        Log.SaveHardState(Log.Term, _replica.Elections.Candidate);
        return ValueTask.CompletedTask;
    }

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        Log.SaveHardState(new Term((ulong)term), resetLastVote ? NodeId.None : Log.VotedFor);
        return ValueTask.CompletedTask;
    }

    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        Term term;
        Task synced;
        using (_replica.Gate.Enter())
        {
            term = _replica.Elections.Stand();
            synced = Log.HardStateSynced();
        }

        await synced.WaitAsync(token).ConfigureAwait(false);
        Task collected;
        using (_replica.Gate.Enter())
        {
            collected = _replica.Elections.CollectVotes();
        }

        await collected.WaitAsync(token).ConfigureAwait(false);
        return (long)term.Value;
    }

    /// <summary>The empty entry of a candidate that has won.</summary>
    ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        Invariant.Check(entry is EmptyLogEntry, "DotNext appends nothing of its own but a leader's first entry");
        using Gate.Scope scope = _replica.Gate.Enter();

        // It does this outside its lock. If the term has moved on meanwhile, it will not lead.
        if ((ulong)entry.Term == Log.Term.Value)
        {
            Log.Append([new LogEntry(Log.Entries.LastIndex.Next, Log.Term, EntryKind.Barrier, default)]);
        }

        return new((long)Log.Entries.LastIndex.Value);
    }

    /// <summary>A leader's snapshot, which is a file already.</summary>
    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken token)
    {
        Snapshot snapshot = ((TrailEntry)(object)entry).Snapshot!;
        using Gate.Scope scope = _replica.Gate.Enter();
        _replica.Snapshots.Use(snapshot);
        return ValueTask.CompletedTask;
    }

    /// <summary>A leader's entries.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        LogEntry[] taken = entries.RemainingCount == 0 ? [] : new LogEntry[entries.RemainingCount];
        for (int i = 0; i < taken.Length && await entries.MoveNextAsync().ConfigureAwait(false); i++)
        {
            taken[i] = ((TrailEntry)(object)entries.Current).Entry;
        }

        using (_replica.Gate.Enter())
        {
            Log.Merge(taken);
            _hasJustFollowed = true;
        }
    }

    ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        LogIndex before = Log.Commit;
        if (_hasJustFollowed)
        {
            _hasJustFollowed = false;
            Log.CommitThrough(new LogIndex((ulong)endIndex));
        }
        else
        {
            _replica.Tenure?.Decide(new LogIndex((ulong)endIndex));
        }

        return new((long)(Log.Commit.Value - before.Value));
    }

    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
    {
        TrailEntry? single = null;
        TrailEntries? entries = null;
        using (_replica.Gate.Enter())
        {
            RaftLog log = Log.Entries;
            if (reader.LogEntryMetadataOnly)
            {
                // Asked about an entry that is gone, the answer goes nowhere: the snapshot is sent instead.
                var index = new LogIndex(Math.Clamp((ulong)startIndex, log.Before.Value, log.LastIndex.Value));
                single = new TrailEntry(new LogEntry(index, log.TermAt(index), EntryKind.Barrier, default));
            }
            else if ((ulong)startIndex <= log.Before.Value)
            {
                single = TrailEntry.Of(_replica.Snapshots.Current!);
            }
            else
            {
                entries = Slice((ulong)startIndex, (ulong)endIndex);
            }
        }

        return single is { } one
            ? reader.ReadAsync<TrailEntry, TrailEntry[]>([one], (long?)one.Snapshot?.Meta.Index.Value, token)
            : reader.ReadAsync<TrailEntry, TrailEntries>(entries!, null, token);
    }

    // Only DotNext's own calls for proposals, reads and changes of members wait here, and none of them is used.
    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token) => throw new NotSupportedException();

    ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token) => throw new NotSupportedException();

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Usage", "CA2215", Justification = "The base class was never constructed.")]
    protected override void Dispose(bool disposing)
    {
    }

    private TrailEntries Slice(ulong first, ulong last)
    {
        EntryRange range = EntryRange.Empty;
        if (first <= last && first <= Log.Entries.LastIndex.Value)
        {
            range = Log.Entries.Slice(new LogIndex(first), _replica.Options.MaxBytesPerAppend, out _);
            range = range.Slice(0, (int)Math.Min((ulong)range.Count, last - first + 1));
        }

        return new TrailEntries(range, isWhole: first + (ulong)range.Count == last + 1);
    }

    private long Read(Func<LocalLog, ulong> value)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        return (long)value(Log);
    }
}
