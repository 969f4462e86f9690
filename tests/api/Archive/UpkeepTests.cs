using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;
using Npgsql;

namespace Cluster.Api.Archive.Tests;

/// <summary>Partitions are made and dropped while somebody reads for long, as <c>pg_dump</c> does.</summary>
[Tier(Tier.Default)]
public sealed class UpkeepTests(PostgresFixture postgres)
{
    private static readonly DateOnly s_first = new(2026, 1, 15);

    [Fact]
    public async Task Months_are_made_beside_a_reader()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await using NpgsqlConnection reader = await ReadForLongAsync(archive);
        await using var archiver = new RunningArchiver(archive.Database(today: () => s_first.AddMonths(6)), history.NewNode(2));
        await ArchiverTests.HoldsAsync(archive, history);
        Assert.Equal(0, archiver.Status.Failures);
    }

    [Fact]
    public async Task A_month_that_can_not_be_dropped_holds_up_neither_archiving_nor_questions()
    {
        await using TestArchive archive = postgres.New();
        FakeHistory history = await BeginAsync(archive);
        await using NpgsqlConnection reader = await ReadForLongAsync(archive);
        ArchivePace pace = RunningArchiver.Quick with { TendAgain = TimeSpan.FromMilliseconds(200) };
        await using var archiver = new RunningArchiver(archive.Database(today: () => s_first.AddMonths(6), retention: 1), history.NewNode(2), pace);
        await Eventually.Holds(
            async () => await archive.SqlAsync("select 1 from pg_locks where relation = 'history'::regclass and not granted") is not null, "retention to wait for the reader");
        await new ArchiveReader(archive.Database(patience: TimeSpan.FromSeconds(10))).ReadAsync(new HistoryQuery { Limit = 1 }, default);
        await Eventually.Holds(async () => await archive.CountAsync() == 20, "the rest to be archived");
        Assert.Contains("5907 ", archiver.Log, StringComparison.Ordinal);

        await reader.CloseAsync();
        await Eventually.Holds(async () => await archive.CountAsync("kind = 'history-dropped'") == 1, "the old month to be dropped");
    }

    /// <summary>Ten events are archived in the first month, and ten wait.</summary>
    private static async Task<FakeHistory> BeginAsync(TestArchive archive)
    {
        var history = new FakeHistory();
        history.Emit(10);
        var writer = new ArchiveWriter(archive.Database(today: () => s_first), 1);
        await history.NewNode(1).MarkAsync(await writer.AppendAsync(await writer.OpenAsync(default), history.Events, default), default);
        history.Emit(10);
        return history;
    }

    private static async Task<NpgsqlConnection> ReadForLongAsync(TestArchive archive)
    {
        var reader = new NpgsqlConnection($"{archive.Options.Connection};Search Path={archive.Options.Schema};Pooling=false");
        await reader.OpenAsync();
        await using var hold = new NpgsqlCommand("begin; select count(*) from history", reader);
        await hold.ExecuteNonQueryAsync();
        return reader;
    }
}
