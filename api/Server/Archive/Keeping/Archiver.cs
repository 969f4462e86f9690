using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Writing;
using Cluster.Membership;

namespace Cluster.Api.Archive.Keeping;

/// <summary>
/// Keeps the archive: on the leader it writes what the archive lacks, on all other nodes it waits to become the leader. Whatever the database does, the cluster is never waited for it nor the
/// other way round: at most one batch is in memory.
/// </summary>
public sealed partial class Archiver(ArchiveDatabase database, IHistorySource source, ArchivePace pace, ILogger log, TimeProvider time)
{
    private readonly Backoff _backoff = new(pace.RetryMin, pace.RetryMax, Random.Shared);
    private string? _trouble;
    private EventPosition? _reached;

    /// <summary>How it goes.</summary>
    public ArchiveStatus Status { get; } = new();

    /// <summary>Runs until it is stopped; never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await LeadAsync(stop).ConfigureAwait(false);
                await Task.Delay(pace.Look, time, stop).ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                // Whatever a statement that is cut short says.
                break;
            }
            catch (Exception error)
            {
                if (error is not ArchiveException { Fault: ArchiveFault.Moved })
                {
                    Status.Failed();
                }

                // A change of leader and a lack of quorum are no fault of the archive.
                Status.Trouble = error switch
                {
                    ArchiveException { Fault: ArchiveFault.Moved or ArchiveFault.Deposed } or TimeoutException => Status.Trouble,
                    ArchiveException => error.Message,
                    _ => "an internal error, which the daemon's log shows",
                };
                Tell(error);
                await PauseAsync(stop).ConfigureAwait(false);
            }
        }

        Status.Ended();
    }

    private async Task PauseAsync(CancellationToken stop)
    {
        try
        {
            await Task.Delay(_backoff.Next(), time, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The loop sees it, too.
        }
    }

    /// <summary>Archives for as long as this node leads the same term.</summary>
    private async Task LeadAsync(CancellationToken stop)
    {
        SourceStanding standing = await StandAsync(_reached, stop).ConfigureAwait(false);
        if (standing.LeadsTerm is not { } term)
        {
            Status.Trouble = null;
            return;
        }

        var writer = new ArchiveWriter(database, term) { ClocksDiffer = clocks => LogClocks(log, clocks.Database, clocks.Node) };
        ArchiveHead head = await writer.OpenAsync(stop).ConfigureAwait(false);
        await Lineage.CheckAsync(database, head, source, standing, stop).ConfigureAwait(false);
        var marker = new ArchiveMarker(pace, time);
        long tended = time.GetTimestamp();
        TimeSpan tendAfter = TimeSpan.Zero;
        while (true)
        {
            _reached = head.Last.Event;
            standing = await StandAsync(_reached, stop).ConfigureAwait(false);
            if (standing.LeadsTerm != term)
            {
                return;
            }

            if (marker.IsDue(head, standing))
            {
                head = await VouchAsync(writer, head, marker.Told ?? standing.Marked, stop).ConfigureAwait(false);
                await source.MarkAsync(head, stop).ConfigureAwait(false);
                marker.Marked(head);
            }

            if (time.GetElapsedTime(tended) >= tendAfter)
            {
                (head, tendAfter) = await TendAsync(writer, head, standing, stop).ConfigureAwait(false);
                tended = time.GetTimestamp();
            }

            if (standing.Waiting == 0 && standing.DroppedThrough <= head.Last.Event)
            {
                Recovered();
                await source.WaitAsync(head.Last.Event, pace.Look, stop).ConfigureAwait(false);
                await Task.Delay(pace.Gather, time, stop).ConfigureAwait(false);
                continue;
            }

            long began = time.GetTimestamp();
            ArchiveHead next = await WriteAsync(writer, head, standing, stop).ConfigureAwait(false);
            marker.Archived(next.Row - head.Row);
            Status.Archived(next.Row - head.Row);
            (head, Status.Trouble) = (next, null);

            // Whoever catches up rests for as long as it has worked: it takes half of a processor at most.
            await Task.Delay(time.GetElapsedTime(began), time, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// What may take the place of the row that the cluster remembers: a head that follows from it, or else a note of the break. The note is under the new mark then, so whoever
    /// takes it out breaks the chain again.
    /// </summary>
    private async Task<ArchiveHead> VouchAsync(ArchiveWriter writer, ArchiveHead head, KnownRow? known, CancellationToken stop)
    {
        if (known is null || await new ChainChecker(database).FollowsAsync(known, head, pace.Batch, stop).ConfigureAwait(false))
        {
            return head;
        }

        HistoryRecord note = HistoryNotes.Broken(database.Options.Cluster, head.Last, known.Archive, known.Row, known.Hash.Span, time.GetUtcNow().UtcDateTime);
        head = await writer.AppendAsync(head, [note], stop).ConfigureAwait(false);

        // Told only once it is written: a database that was put back refuses the note, and its rows may yet be written again as they were.
        Status.Broken();
        LogBroken(log, $"{new ChainPlace(known.Row, known.Hash)}", known.Archive);
        return head;
    }

    /// <summary>A backup of the database keeps old months from being dropped for hours, and nothing else is to wait for that.</summary>
    private async Task<(ArchiveHead Head, TimeSpan Again)> TendAsync(ArchiveWriter writer, ArchiveHead head, SourceStanding standing, CancellationToken stop)
    {
        try
        {
            return (await writer.TendAsync(standing.Marked?.Row, stop).ConfigureAwait(false), pace.Tend);
        }
        catch (ArchiveException error) when (error.Fault == ArchiveFault.Unavailable)
        {
            Status.Failed();
            LogUntended(log, error.Message);
            return (head, pace.TendAgain);
        }
    }

    private async Task<ArchiveHead> WriteAsync(ArchiveWriter writer, ArchiveHead head, SourceStanding standing, CancellationToken stop)
    {
        if (standing.DroppedThrough > head.Last.Event)
        {
            Status.Lost();
            LogLost(log, $"{head.Last.Event}", $"{standing.DroppedThrough}");
            var operations = await source.ReadLostOperationsAsync(head.Last.Event, standing.DroppedThrough, stop).ConfigureAwait(false);
            return await writer.AppendGapAsync(head, standing.DroppedThrough, operations, time.GetUtcNow().UtcDateTime, stop).ConfigureAwait(false);
        }

        var records = await source.ReadAsync(head.Last.Event, head.WholeAfter, pace.Batch, stop).ConfigureAwait(false);
        head = records.Count == 0 ? head : await writer.AppendAsync(head, records, stop).ConfigureAwait(false);

        // After the write: each one that fails reads the same records again.
        foreach (HistoryRecord note in records.Where(record => record.Kind == HistoryNotes.GapKind))
        {
            Status.Lost();
            LogForgotten(log, note.Facts.Operation);
        }

        return head;
    }

    private async Task<SourceStanding> StandAsync(EventPosition? after, CancellationToken stop)
    {
        SourceStanding standing = await source.StandAsync(after, stop).ConfigureAwait(false);
        Status.Note(standing);
        return standing;
    }

    /// <summary>One line for each new trouble, not for each try.</summary>
    private void Tell(Exception error)
    {
        if (error.Message != _trouble)
        {
            _trouble = error.Message;
            if (error is ArchiveException or TimeoutException)
            {
                LogTrouble(log, error.Message);
            }
            else
            {
                LogFault(log, error);
            }
        }
    }

    private void Recovered()
    {
        _backoff.Reset();
        Status.Trouble = null;
        if (_trouble is not null)
        {
            _trouble = null;
            LogRecovered(log);
        }
    }

    [LoggerMessage(5901, LogLevel.Warning, "Archiving failed and will be retried: {Trouble}")]
    private static partial void LogTrouble(ILogger log, string trouble);

    [LoggerMessage(5902, LogLevel.Error, "Archiving failed with an internal error and will be retried; please report it")]
    private static partial void LogFault(ILogger log, Exception error);

    [LoggerMessage(5903, LogLevel.Information, "Archiving has resumed")]
    private static partial void LogRecovered(ILogger log);

    [LoggerMessage(5904, LogLevel.Warning, "Events after {From} through {To} were dropped before they were archived; the archive records the gap")]
    private static partial void LogLost(ILogger log, string from, string to);

    [LoggerMessage(
        5905,
        LogLevel.Warning,
        "The date is {Database:yyyy-MM-dd} on the database and {Node:yyyy-MM-dd} on this node: fix the wrong clock; old months of the archive are deleted only when they have expired by both")]
    private static partial void LogClocks(ILogger log, DateOnly database, DateOnly node);

    [LoggerMessage(5906, LogLevel.Warning, "Fence operation {Operation} was dropped from the ledger before it was fully archived; the archive records the gap")]
    private static partial void LogForgotten(ILogger log, long? operation);

    [LoggerMessage(5907, LogLevel.Warning, "Creating or dropping archive partitions failed and will be retried; archiving continues: {Trouble}")]
    private static partial void LogUntended(ILogger log, string trouble);

    [LoggerMessage(
        5908,
        LogLevel.Error,
        "The archive does not match the cluster's checkpoint, row {Place} of archive {Archive}: it was modified, replaced or restored from a backup. The break is recorded and archiving continues. Run 'clusterctl history verify'")]
    private static partial void LogBroken(ILogger log, string place, string archive);
}
