using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Schema;
using Cluster.Membership;

namespace Cluster.Api.Archive.Writing;

/// <summary>
/// Writes the archive as the leader of one term. Every call is one transaction, in which the database first makes sure that no leader of a later term has written.
/// </summary>
internal sealed class ArchiveWriter(ArchiveDatabase database, ulong term)
{
    private ArchiveOptions Options => database.Options;

    /// <summary>Told, now and then, that the database's clock and this node's differ by days.</summary>
    public Action<TwoClocks>? ClocksDiffer { get; init; }

    /// <summary>Prepares the tables and takes over from whoever wrote before.</summary>
    /// <returns>Where the archive stands.</returns>
    /// <exception cref="ArchiveException">It can't be written, or another node writes.</exception>
    public async Task<ArchiveHead> OpenAsync(CancellationToken cancellation)
    {
        await database.WriteAsync(
            async (connection, token) =>
            {
                await ArchiveSchema.PrepareAsync(connection, Options.Schema, token).ConfigureAwait(false);
                await HeadRow.MakeAsync(connection, Options.Cluster, token).ConfigureAwait(false);
                return true;
            },
            cancellation).ConfigureAwait(false);
        return await database.WriteAsync(
            async (connection, token) => (await HeadRow.TakeAsync(connection, Options, term, token).ConfigureAwait(false)).Head, cancellation).ConfigureAwait(false);
    }

    /// <summary>Makes partitions ahead of their time and drops those that are older than what is kept; to be called now and then. Archiving does without it.</summary>
    /// <param name="remembered">The row that the cluster remembers: no newer one is dropped. Null for none.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>Where the archive stands.</returns>
    /// <exception cref="ArchiveException">It can't be written, somebody reads what is to be dropped, or another node writes.</exception>
    public Task<ArchiveHead> TendAsync(long? remembered, CancellationToken cancellation) => database.WriteAsync(
        async (connection, token) =>
        {
            await ArchiveSchema.CheckAsync(connection, Options.Schema, token).ConfigureAwait(false);
            (ArchiveHead head, DateOnly last) = await HeadRow.TakeAsync(connection, Options, term, token).ConfigureAwait(false);
            TwoClocks clocks = await Months.PresentAsync(connection, Options, token).ConfigureAwait(false);
            if (!clocks.Agree)
            {
                ClocksDiffer?.Invoke(clocks);
            }

            DateOnly present = clocks.Month;
            IReadOnlyList<DateOnly> months = await Months.ListAsync(connection, token).ConfigureAwait(false);
            DateOnly current = Later(last, present);
            for (int ahead = 0; ahead <= Months.Ahead; ahead++)
            {
                if (!months.Contains(current.AddMonths(ahead)))
                {
                    await Months.MakeAsync(connection, current.AddMonths(ahead), token).ConfigureAwait(false);
                }
            }

            return Options.RetentionMonths is { } kept
                ? await Retention.ApplyAsync(connection, Options, head, current, [.. months.Where(month => month < present.AddMonths(-kept))], remembered, token).ConfigureAwait(false)
                : head;
        },
        cancellation);

    /// <summary>Adds records, all or none, and with them the mark of how far it got.</summary>
    /// <param name="head">Where the archive was left.</param>
    /// <param name="records">What follows, in order; at least one.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>Where the archive stands now.</returns>
    /// <exception cref="ArchiveException">Nothing was written; or the answer got lost, and only <see cref="OpenAsync"/> tells.</exception>
    public Task<ArchiveHead> AppendAsync(ArchiveHead head, IReadOnlyList<HistoryRecord> records, CancellationToken cancellation) => database.WriteAsync(
        async (connection, token) =>
        {
            (ArchiveHead present, DateOnly last) = await HeadRow.TakeAsync(connection, Options, term, token).ConfigureAwait(false);
            if (present != head)
            {
                throw new ArchiveException(ArchiveFault.Moved, $"the archive is at row {present.Row}, not at row {head.Row} as expected; continuing from there");
            }

            if (records[0].Position <= head.Last)
            {
                throw new InvalidOperationException($"{records[0].Position} was to be archived, but the archive reaches {head.Last} already");
            }

            DateOnly month = Later(last, (await Months.PresentAsync(connection, Options, token).ConfigureAwait(false)).Month);
            if (month != last && !(await Months.ListAsync(connection, token).ConfigureAwait(false)).Contains(month))
            {
                await Months.MakeAsync(connection, month, token).ConfigureAwait(false);
            }

            ArchiveHead next = await RowCopy.AppendAsync(connection, head, month, records, token).ConfigureAwait(false);
            await HeadRow.AdvanceAsync(connection, next, month, token).ConfigureAwait(false);
            return next;
        },
        cancellation);

    /// <summary>Says that events up to a position were lost before they could be archived, and adds the operations of the ledger that nothing else tells any more.</summary>
    /// <exception cref="ArchiveException">As <see cref="AppendAsync"/>.</exception>
    public async Task<ArchiveHead> AppendGapAsync(
        ArchiveHead head, EventPosition through, IReadOnlyList<HistoryRecord> operations, DateTime now, CancellationToken cancellation)
    {
        HistoryRecord[] records = [HistoryNotes.Gap(Options.Cluster, head.Last.Event, through, now), .. operations];
        return await AppendAsync(head with { WholeAfter = through.Index }, records, cancellation).ConfigureAwait(false);
    }

    private static DateOnly Later(DateOnly one, DateOnly other) => one > other ? one : other;
}
