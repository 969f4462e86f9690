using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;

namespace Cluster.Api.Archive.Tests;

/// <summary>An archive that is not the one that the cluster remembers is gone on with, and the check goes on saying so.</summary>
[Tier(Tier.Default)]
public sealed class BreakTests(PostgresFixture postgres)
{
    private const string Emptying = "delete from history; update archive set last_row = 0, last_index = 0, last_ordinal = 0, last_hash = anchor_hash";
    private const string Restoring =
        "delete from history where row_number > 20; update archive set (last_row, last_hash, last_index) = (select row_number, hash, log_index from history where row_number = 20)";

    private static readonly ArchivePace s_eager = RunningArchiver.Quick with { MarkAfter = TimeSpan.Zero };

    [Fact]
    public async Task A_chain_that_was_written_anew_is_not_made_good_by_the_next_mark()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await ForgeAsync(archive, history, "nothing happened");
        RunningArchiver archiver = await GoOnAsync(archive, history);
        Assert.Equal(1, archiver.Status.Breaks);
        Assert.Contains("5908 ", archiver.Log, StringComparison.Ordinal);

        // Nor by those that follow.
        Assert.Equal(0, (await GoOnAsync(archive, history)).Status.Breaks);
        Assert.StartsWith("records that at ", (await CheckAsync(archive, history))?.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_break_that_is_accepted_stands_for_no_other()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await ForgeAsync(archive, history, "nothing happened");
        await GoOnAsync(archive, history, events: 0);
        ChainPlace? accepted = ChainPlace.Parse((await CheckAsync(archive, history))!.Detail.Split(' ')[^1]);
        Assert.Null(await CheckAsync(archive, history, accepted));

        // The note is taken out, and the next one comes to stand in the same row.
        await ForgeAsync(archive, history, "nor did this");
        await GoOnAsync(archive, history, events: 0);
        Assert.Equal(accepted!.Row, (await CheckAsync(archive, history, accepted))?.Row);
    }

    [Fact]
    public async Task A_remembered_row_that_shows_its_true_hash_while_the_next_mark_is_made_does_not_help()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        KnownRow known = history.Mark.Row!;
        ArchiveHead forged = await ForgeAsync(archive, history, "nothing happened");
        await SetHashAsync(known.Hash);
        await GoOnAsync(archive, history);
        await SetHashAsync(forged.Hash);
        Assert.NotNull(await CheckAsync(archive, history));

        Task SetHashAsync(ReadOnlyMemory<byte> hash) => archive.SqlAsync($"update history set hash = '\\x{Convert.ToHexString(hash.Span)}' where row_number = {known.Row}");
    }

    [Fact]
    public async Task A_retention_that_is_only_claimed_does_not_help()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await archive.SqlAsync($"{Emptying}; update archive set anchor_row = 60, anchor_hash = sha256('x'), last_row = 60, last_hash = sha256('x')");
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead empty = await writer.OpenAsync(default);
        await writer.AppendAsync(empty, [.. history.Events, HistoryNotes.Dropped("test", history.Events[^1].Position, 60, empty.Hash.Span, DateTime.UtcNow)], default);
        await GoOnAsync(archive, history);
        Assert.NotNull(await CheckAsync(archive, history));
    }

    [Fact]
    public async Task A_new_archive_says_which_one_was_before_it()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        KnownRow former = history.Mark.Row!;
        await archive.SqlAsync($"drop schema {archive.Options.Schema} cascade");
        await GoOnAsync(archive, history);
        Assert.NotNull(await CheckAsync(archive, history));
        Assert.Equal(
            $"{former.Archive} 50 {Convert.ToHexStringLower(former.Hash.Span)}",
            await archive.SqlAsync("select string_agg(concat_ws(' ', data->>'archive', data->>'row', data->>'hash'), ',') from (select document::json->'data' as data from history where kind = 'history-broken') as notes"));
    }

    [Fact]
    public async Task A_backup_whose_missing_rows_are_written_again_is_whole()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await archive.SqlAsync(Restoring);
        await GoOnAsync(archive, history);
        Assert.Null(await CheckAsync(archive, history));
    }

    [Fact]
    public async Task A_backup_whose_missing_rows_are_lost_is_gone_on_with_and_says_so()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await archive.SqlAsync(Restoring);
        history.Drop(30);
        RunningArchiver archiver = await GoOnAsync(archive, history);
        Assert.Equal((1, 1), (archiver.Status.Gaps, archiver.Status.Breaks));
        Assert.Equal(20 + 1 + 25 + 1, (await CheckAsync(archive, history))?.Row);
    }

    [Fact]
    public async Task Rows_that_no_mark_has_vouched_for_outlast_their_retention_until_one_has()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        history.Emit(250);
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), [.. history.Events.Skip(50)], default);

        // The cluster was off for a year.
        DateOnly later = DateOnly.FromDateTime(DateTime.UtcNow).AddYears(1);
        ArchivePace pace = RunningArchiver.Quick with { MarkAfter = TimeSpan.FromMilliseconds(200), Tend = TimeSpan.FromMilliseconds(50) };
        await using var archiver = new RunningArchiver(archive.Database(today: () => later, retention: 1), history.NewNode(2), pace);
        await Eventually.Holds(() => history.Mark.Row!.Row > 300, "the note of retention to be remembered");
        Assert.Equal((0, 1), (archiver.Status.Breaks, await archive.CountAsync()));
        Assert.Null(await CheckAsync(archive, history));
    }

    /// <summary>Fifty events, archived and remembered.</summary>
    private static async Task<FakeHistory> BeginAsync(TestArchive archive)
    {
        var history = new FakeHistory();
        await GoOnAsync(archive, history, 50);
        Assert.Null(await CheckAsync(archive, history));
        return history;
    }

    /// <summary>More happens, and is archived and remembered.</summary>
    private static async Task<RunningArchiver> GoOnAsync(TestArchive archive, FakeHistory history, int events = 5)
    {
        history.Emit(events);
        int marks = history.Marks;
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1), s_eager);
        await Eventually.Holds(() => history.Marks > marks && history.Mark.Through == history.Events[^1].Position.Event, "all to be archived and remembered");
        return archiver;
    }

    /// <summary>The whole chain anew, good in itself, with another row 17 and nothing but events.</summary>
    private static async Task<ArchiveHead> ForgeAsync(TestArchive archive, FakeHistory history, string lie)
    {
        await archive.SqlAsync(Emptying);
        HistoryRecord[] forged = [.. history.Events];
        forged[16] = FakeHistory.Event(17, "n1", lie);
        var writer = new ArchiveWriter(archive.Database(), 1);
        return await writer.AppendAsync(await writer.OpenAsync(default), forged, default);
    }

    private static async Task<BadRow?> CheckAsync(TestArchive archive, FakeHistory history, ChainPlace? accepted = null) =>
        (await new ChainChecker(archive.Database()) { Accepted = accepted }.CheckAsync(null, 1000, history.Mark.Row, default)).Bad;
}
