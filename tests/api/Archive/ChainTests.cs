using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;

namespace Cluster.Api.Archive.Tests;

[Tier(Tier.Default)]
public sealed class ChainTests(PostgresFixture postgres)
{
    private const int Rows = 50;

    [Theory]
    [InlineData(17, "was modified", "update history set document = replace(document, 'silent', 'asked') where row_number = 17")]
    [InlineData(17, "was modified", "update history set at = at + interval '1 second' where row_number = 17")]
    [InlineData(17, "was modified", "update history set nodes = '{}' where row_number = 17")]
    [InlineData(17, "was modified", "update history set listed = false where row_number = 17")]
    [InlineData(17, "was modified", "update history set words = '' where row_number = 17")]
    [InlineData(17, "was modified", "update history set hash = sha256('x') where row_number = 17")]
    [InlineData(17, "is missing", "delete from history where row_number = 17")]
    [InlineData(1, "is missing", "delete from history where row_number = 1")]
    [InlineData(50, "is missing: the archive had reached row 50", "delete from history where row_number = 50")]
    [InlineData(17, "is duplicated", "insert into history select (month + interval '1 month')::date, row_number, log_index, ordinal, part, at, kind, nodes, who, operation, evidence, listed, words, document, hash from history where row_number = 17")]
    [InlineData(14, "is duplicated", "insert into history select (month + interval '1 month')::date, row_number, log_index, ordinal, part, at, kind, nodes, who, operation, evidence, listed, words, document, hash from history where row_number = 14")]
    [InlineData(-3, "does not belong there: the chain begins with row 1", "insert into history select month, -3, 0, 1, 0, at, kind, nodes, who, operation, evidence, listed, words, document, hash from history where row_number = 50")]
    [InlineData(51, "was modified", "insert into history select month, 51, 51, 1, 0, at, kind, nodes, who, operation, evidence, listed, words, document, hash from history where row_number = 50")]
    [InlineData(17, "was modified", "update history set row_number = 100 - row_number where row_number in (17, 18); update history set row_number = row_number - 65 where row_number > 60")]
    public async Task The_first_row_that_was_tampered_with_is_found(long row, string detail, string tampering)
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, Rows), default);
        await writer.TendAsync(null, default);
        Assert.Null((await CheckAsync(archive, 7, null)).Bad);
        await archive.SqlAsync(tampering);
        Assert.Equal((row, detail), ((await CheckAsync(archive, 7, null)).Bad is { } bad ? (bad.Row, bad.Detail) : default));
    }

    [Fact]
    public async Task An_end_that_was_cut_in_good_order_shows_by_what_the_cluster_remembers()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead head = await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, Rows), default);
        var known = new KnownRow($"{head.Archive}", head.Row, head.Hash);
        Assert.Null((await CheckAsync(archive, 1000, known)).Bad);
        await archive.SqlAsync(
            """
            delete from history where row_number > 40;
            update archive set (last_row, last_hash, last_index) = (select row_number, hash, log_index from history where row_number = 40)
            """);
        Assert.Null((await CheckAsync(archive, 1000, null)).Bad);
        BadRow bad = (await CheckAsync(archive, 1000, known)).Bad!;
        Assert.Equal((41, "is missing: the cluster's checkpoint is at row 50"), (bad.Row, bad.Detail));
    }

    [Fact]
    public async Task A_chain_that_was_written_anew_shows_by_what_the_cluster_remembers()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead empty = await writer.OpenAsync(default);
        ArchiveHead head = await writer.AppendAsync(empty, FakeHistory.Some(1, Rows), default);
        await archive.SqlAsync($"delete from history; update archive set last_row = 0, last_index = 0, last_ordinal = 0, last_hash = anchor_hash");
        HistoryRecord[] forged = FakeHistory.Some(1, Rows);
        forged[16] = FakeHistory.Event(17, "n1", "nothing happened");
        await writer.AppendAsync(empty, forged, default);
        Assert.Null((await CheckAsync(archive, 1000, null)).Bad);
        Assert.Equal(Rows, (await CheckAsync(archive, 1000, new KnownRow($"{head.Archive}", head.Row, head.Hash))).Bad?.Row);
        Assert.Equal(1, (await CheckAsync(archive, 1000, new KnownRow($"{Guid.NewGuid()}", head.Row, head.Hash))).Bad?.Row);
    }

    /// <summary>Some rows at a time, from the beginning to the end or to the first bad row.</summary>
    private static async Task<ChainFindings> CheckAsync(TestArchive archive, int rowsAtOnce, KnownRow? known)
    {
        var checker = new ChainChecker(archive.Database());
        ChainFindings found = await checker.CheckAsync(null, rowsAtOnce, known, default);
        while (!found.IsOver)
        {
            ChainPlace place = Assert.IsType<ChainPlace>(ChainPlace.Parse(found.Place.ToString()));
            found = await checker.CheckAsync(place, rowsAtOnce, known, default);
        }

        return found;
    }
}
