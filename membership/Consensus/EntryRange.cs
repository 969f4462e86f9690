using System.Collections;
using System.Runtime.CompilerServices;

namespace Cluster.Consensus;

/// <summary>
/// A view on consecutive entries. The array behind it is never written again where the view reaches, so a range stays valid for
/// ever, on any thread, and passing it on copies no entry. Two ranges are equal when they view the same place.
/// </summary>
[CollectionBuilder(typeof(EntryRange), nameof(Of))]
public readonly record struct EntryRange : IReadOnlyList<LogEntry>
{
    /// <summary>No entries.</summary>
    public static readonly EntryRange Empty;

    private readonly LogEntry[]? _entries;
    private readonly int _start;

    /// <summary>Views a part of an array, which must not be written any more in that part.</summary>
    public EntryRange(LogEntry[] entries, int start, int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)start, (uint)entries.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(entries.Length - start));
        _entries = entries;
        _start = start;
        Count = count;
    }

    /// <inheritdoc/>
    public int Count { get; }

    /// <summary>True when there are none.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>The entries.</summary>
    public ReadOnlySpan<LogEntry> Span => _entries.AsSpan(_start, Count);

    /// <inheritdoc/>
    public LogEntry this[int index] => Span[index];

    /// <summary>A copy of the entries as a range of its own.</summary>
    public static EntryRange Of(ReadOnlySpan<LogEntry> entries) => entries.ToArray();

    /// <summary>Views a whole array, which must not be written any more.</summary>
    public static implicit operator EntryRange(LogEntry[] entries) => new(entries, 0, entries.Length);

    /// <summary>A part of the range.</summary>
    public EntryRange Slice(int start, int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)start, (uint)Count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(Count - start));
        return count == 0 ? Empty : new EntryRange(_entries!, _start + start, count);
    }

    /// <summary>Walks over the entries without allocating.</summary>
    public ArraySegment<LogEntry>.Enumerator GetEnumerator() =>
        new ArraySegment<LogEntry>(_entries ?? [], _start, Count).GetEnumerator();

    /// <inheritdoc/>
    public override string ToString() => IsEmpty ? "no entries" : $"{this[0].Index}..{this[Count - 1].Index}";

    IEnumerator<LogEntry> IEnumerable<LogEntry>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
