namespace Cluster.Api.Archive.Keeping;

/// <summary>How archiving goes, for metrics and the status. Written by one task, read by all.</summary>
public sealed class ArchiveStatus
{
    private long _rows;
    private long _failures;
    private long _gaps;
    private long _breaks;
    private volatile Lag? _lag;
    private volatile string? _trouble;

    /// <summary>Rows that this node has archived since it started.</summary>
    public long Rows => Volatile.Read(ref _rows);

    /// <summary>Tries that failed since it started.</summary>
    public long Failures => Volatile.Read(ref _failures);

    /// <summary>Times that events or a fence operation were lost before this node could archive them.</summary>
    public long Gaps => Volatile.Read(ref _gaps);

    /// <summary>Times that this node found the archive not to be the one that the cluster remembers.</summary>
    public long Breaks => Volatile.Read(ref _breaks);

    /// <summary>What waits; null on a node that does not lead and so does not archive.</summary>
    public Lag? Waiting => _lag;

    /// <summary>Why the last try has failed; null once one has succeeded, and on a node that does not lead.</summary>
    public string? Trouble
    {
        get => _trouble;
        internal set => _trouble = value;
    }

    internal void Archived(long rows) => Interlocked.Add(ref _rows, rows);

    internal void Failed() => Interlocked.Increment(ref _failures);

    internal void Lost() => Interlocked.Increment(ref _gaps);

    internal void Broken() => Interlocked.Increment(ref _breaks);

    internal void Note(SourceStanding standing) => _lag = standing.LeadsTerm is null ? null : new Lag(standing.Waiting, standing.WaitingSinceUnixMs);

    internal void Ended() => _lag = null;

    /// <summary>What waits to be archived.</summary>
    /// <param name="Events">How many events.</param>
    /// <param name="SinceUnixMs">When the oldest of them happened, Unix milliseconds.</param>
    public sealed record Lag(int Events, long SinceUnixMs);
}
