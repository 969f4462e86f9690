using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Writing;

namespace Cluster.Api.Archive.Keeping;

/// <summary>
/// When the cluster is told how far it is archived. Each time is an entry of its log, so it is seldom: at once for an archive that it does not know, else after many rows, or when
/// something has waited for long. Nothing new, no entry.
/// </summary>
internal sealed class ArchiveMarker(ArchivePace pace, TimeProvider time)
{
    private long _rows;
    private long? _since;

    /// <summary>What the cluster was told last, whether or not it has taken it; null before that.</summary>
    public KnownRow? Told { get; private set; }

    /// <summary>Something was archived since the last mark.</summary>
    public void Archived(long rows) => _rows += rows;

    public bool IsDue(ArchiveHead head, SourceStanding standing)
    {
        if (!standing.CanMark || head.Row == 0 || head.Last.Event < standing.MarkedThrough)
        {
            return false;
        }

        if (standing.Marked is not { } marked || marked.Archive != $"{head.Archive}")
        {
            return true;
        }

        _since = marked.Hash.Span.SequenceEqual(head.Hash.Span) ? null : _since ?? time.GetTimestamp();
        return _since is { } since && (_rows >= pace.MarkAfterRows || time.GetElapsedTime(since) >= pace.MarkAfter);
    }

    public void Marked(ArchiveHead head)
    {
        Told = new KnownRow($"{head.Archive}", head.Row, head.Hash);
        _rows = 0;
        _since = null;
    }
}
