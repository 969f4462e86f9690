using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;

namespace Cluster.Api.Archive.Tests;

[Tier(Tier.Default)]
public sealed class RetentionTests(PostgresFixture postgres)
{
    private DateOnly _today = new(2026, 11, 15);

    [Fact]
    public async Task Partitions_are_there_before_they_are_needed()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(today: () => _today), 1);
        await writer.OpenAsync(default);
        ArchiveHead head = await writer.TendAsync(null, default);
        Assert.Equal("history_2026_11 history_2026_12 history_2027_01", await PartitionsAsync(archive));

        // Nobody looked after them for long.
        _today = new DateOnly(2027, 6, 1);
        await writer.AppendAsync(head, FakeHistory.Some(1, 2), default);
        Assert.Equal(2, await archive.CountAsync("month = '2027-06-01'"));
        await writer.TendAsync(null, default);
        Assert.EndsWith("history_2027_06 history_2027_07 history_2027_08", await PartitionsAsync(archive), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Old_months_go_and_the_rest_of_the_chain_is_still_vouched_for()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(today: () => _today, retention: 2), 1);
        ArchiveHead head = await writer.OpenAsync(default);
        for (ulong month = 0; month < 5; month++)
        {
            head = await writer.AppendAsync(head, FakeHistory.Some(1 + (10 * month), 10), default);
            _today = _today.AddMonths(1);
        }

        // It is April: February and March are whole months that are kept.
        head = await writer.TendAsync(null, default);
        Assert.Equal("history_2027_02 history_2027_03 history_2027_04 history_2027_05 history_2027_06", await PartitionsAsync(archive));
        Assert.Equal(51, head.Row);
        Assert.Equal(20, await archive.CountAsync("kind = 'node-down'"));
        Assert.Equal(head, await writer.TendAsync(null, default));
        ChainFindings found = await new ChainChecker(archive.Database()).CheckAsync(null, 1000, null, default);
        Assert.Equal((31, 51, 51, null), (found.FirstRow, found.LastRow, found.Place.Row, found.Bad));

        // Who deletes more than that is found out.
        await archive.SqlAsync("delete from history where row_number <= 35; update archive set anchor_row = 35, anchor_hash = (select hash from history where row_number = 36)");
        found = await new ChainChecker(archive.Database()).CheckAsync(null, 1000, null, default);
        Assert.Equal(35, found.Bad?.Row);
    }

    [Theory]
    [InlineData(120, 0)]
    [InlineData(0, 120)]
    [InlineData(-120, 0)]
    public async Task One_clock_that_is_years_off_deletes_nothing(int monthsOffThere, int monthsOffHere)
    {
        await using TestArchive archive = postgres.New();
        var first = new ArchiveWriter(archive.Database(today: () => _today), 1);
        await first.OpenAsync(default);
        await first.TendAsync(null, default);
        DateOnly there = _today.AddMonths(monthsOffThere);
        DateOnly here = _today.AddMonths(monthsOffHere);
        TwoClocks? told = null;
        var writer = new ArchiveWriter(archive.Database(today: () => there, retention: 2, ownToday: () => here), 2) { ClocksDiffer = clocks => told = clocks };

        ArchiveHead head = await writer.OpenAsync(default);
        await writer.AppendAsync(head, FakeHistory.Some(1, 10), default);
        await writer.TendAsync(null, default);

        Assert.Contains("history_2026_11 history_2026_12 history_2027_01", await PartitionsAsync(archive), StringComparison.Ordinal);
        Assert.Equal(new TwoClocks(there, here), told);
        Assert.Equal(0, await archive.CountAsync("kind = 'history-dropped' or month > '2026-11-01'"));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(30, 30)]
    [InlineData(0, 30)]
    public async Task A_note_that_is_in_no_chain_vouches_for_nothing(long noteRow, long deletedThrough)
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, 50), default);
        byte[] hash = (byte[])(await archive.SqlAsync("select hash from history where row_number = 30"))!;
        string note = HistoryNotes.Dropped("test", default, 30, hash, DateTime.UtcNow).Document;
        await archive.SqlAsync(
            $"""
            update archive set anchor_row = 30, anchor_hash = (select hash from history where row_number = 30);
            delete from history where row_number <= {deletedThrough};
            insert into history select month, {noteRow}, 0, 0, 1, at, 'history-dropped', nodes, who, operation, evidence, listed, words, '{note}', hash from history where row_number = 50;
            update history set document = replace(document, 'silent', 'asked') where row_number between 1 and 29
            """);
        ChainFindings found = await new ChainChecker(archive.Database()).CheckAsync(null, 1000, null, default);
        Assert.Equal((noteRow, "does not belong there: the chain begins with row 31"), (found.Bad?.Row, found.Bad?.Detail));
    }

    [Fact]
    public async Task What_is_written_anew_behind_a_claimed_retention_shows_by_what_the_cluster_remembers()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead true50 = await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, 50), default);
        await archive.SqlAsync("delete from history; update archive set anchor_row = 60, anchor_hash = sha256('x'), last_row = 60, last_hash = sha256('x'), last_index = 0, last_ordinal = 0");
        ArchiveHead forged = await writer.OpenAsync(default);
        byte[] hash = forged.Hash.ToArray();
        forged = await writer.AppendAsync(forged, FakeHistory.Some(1, 50), default);
        await writer.AppendAsync(forged, [HistoryNotes.Dropped("test", forged.Last, 60, hash, DateTime.UtcNow)], default);
        var checker = new ChainChecker(archive.Database());
        Assert.Null((await checker.CheckAsync(null, 1000, null, default)).Bad);
        Assert.Equal(50, (await checker.CheckAsync(null, 1000, new KnownRow($"{true50.Archive}", true50.Row, true50.Hash), default)).Bad?.Row);
    }

    [Fact]
    public async Task A_cluster_in_which_nothing_happens_for_long_keeps_its_place_in_the_chain()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(today: () => _today, retention: 1), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, 10), default);
        _today = _today.AddMonths(12);
        ArchiveHead head = await writer.TendAsync(null, default);
        Assert.Equal((11, "10.1.1"), (head.Row, $"{head.Last}"));
        head = await writer.AppendAsync(head, FakeHistory.Some(11, 1), default);
        ChainFindings found = await new ChainChecker(archive.Database()).CheckAsync(null, 1000, null, default);
        Assert.Equal((11, 12, null), (found.FirstRow, found.Place.Row, found.Bad));
    }

    private static async Task<string> PartitionsAsync(TestArchive archive) => (string)(await archive.SqlAsync(
        "select string_agg(relname, ' ' order by relname) from pg_inherits join pg_class on pg_class.oid = inhrelid where inhparent = 'history'::regclass"))!;
}
