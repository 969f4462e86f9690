namespace Cluster.DotNext;

/// <summary>This node's snapshots: each is a file before the log refers to it.</summary>
internal sealed class LocalSnapshots(Replica replica, Snapshot? recovered)
{
    private Snapshot? _saving;

    /// <summary>What the log begins with.</summary>
    public Snapshot? Current { get; private set; } = recovered;

    public LogIndex Index => Current?.Meta.Index ?? LogIndex.Zero;

    /// <inheritdoc cref="IReplicatedLog.Compact"/>
    public bool Compact(LogIndex through, ReadOnlyMemory<byte> state, uint checksum)
    {
        LocalLog log = replica.Log;
        Invariant.Check(through <= log.Commit, "a snapshot holds the effects of committed entries only");
        if (_saving is not null || through <= Index)
        {
            return false;
        }

        if (state.Length > replica.Options.MaxSnapshotBytes)
        {
            throw new ArgumentException(
                $"a state of {state.Length} bytes was to be saved, but nodes take at most {replica.Options.MaxSnapshotBytes}: "
                + $"raise {nameof(RaftOptions.MaxSnapshotBytes)} on all nodes",
                nameof(state));
        }

        var meta = new SnapshotMeta(through, log.Entries.TermAt(through), log.Configurations.At(through), state.Length, checksum);
        _saving = new Snapshot(meta, state);
        replica.Outbox.SnapshotSaves.Add(_saving);
        return true;
    }

    public void Finished(SnapshotMeta meta, bool isSaved)
    {
        if (_saving is { } own && own.Meta == meta)
        {
            _saving = null;
            if (isSaved)
            {
                Use(own);
            }
        }
    }

    /// <summary>Has the log begin with a snapshot that is a file by now: this node's own, or the leader's.</summary>
    public void Use(Snapshot snapshot)
    {
        SnapshotMeta meta = snapshot.Meta;
        if (meta.Index <= Index)
        {
            return;
        }

        Current = snapshot;
        if (replica.Log.Entries.Matches(meta.Index, meta.Term))
        {
            replica.Log.Shorten(meta, KeepFrom(meta.Index));
        }
        else
        {
            replica.Log.Replace(snapshot);
        }
    }

    /// <summary>
    /// The first entry that stays: the trailing ones, and those that answering peers still need. Bounded in bytes.
    /// </summary>
    private LogIndex KeepFrom(LogIndex index)
    {
        RaftLog entries = replica.Log.Entries;
        ulong dropThrough = index.Value - Math.Min(index.Value, (ulong)replica.Options.TrailingEntries);
        dropThrough = Math.Min(dropThrough, replica.Tenure?.HeldByAllWhoAnswer().Value ?? ulong.MaxValue);
        dropThrough = Math.Max(dropThrough, entries.Before.Value);
        LogIndex keepFrom = index.Next;
        long bytes = 0;
        while (keepFrom.Value - 1 > dropThrough
            && (bytes += RaftLog.SizeOf(entries[keepFrom - 1])) <= replica.Options.MaxTrailingBytes)
        {
            keepFrom -= 1;
        }

        return keepFrom;
    }
}
