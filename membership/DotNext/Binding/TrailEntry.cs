using System.Collections;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Cluster.DotNext;

/// <summary>An entry or a snapshot as DotNext passes it between the log and the transport.</summary>
internal readonly struct TrailEntry(LogEntry entry, Snapshot? snapshot = null) : IRaftLogEntry
{
    public LogEntry Entry => entry;

    public Snapshot? Snapshot => snapshot;

    public long Term => (long)entry.Term.Value;

    public bool IsSnapshot => snapshot is not null;

    public bool IsReusable => true;

    public long? Length => entry.Payload.Length;

    public static TrailEntry Of(Snapshot snapshot) =>
        new(new LogEntry(snapshot.Meta.Index, snapshot.Meta.Term, EntryKind.Barrier, snapshot.State), snapshot);

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken token) =>
        writer.WriteAsync(entry.Payload, null, token);
}

/// <summary>Consecutive entries, without a copy.</summary>
/// <param name="range">The entries.</param>
/// <param name="isWhole">They end exactly where the reader asked them to.</param>
internal sealed class TrailEntries(EntryRange range, bool isWhole) : IReadOnlyList<TrailEntry>
{
    public EntryRange Range => range;

    public bool IsWhole => isWhole;

    public int Count => range.Count;

    public TrailEntry this[int index] => new(range[index]);

    public IEnumerator<TrailEntry> GetEnumerator() => range.Select(static entry => new TrailEntry(entry)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
