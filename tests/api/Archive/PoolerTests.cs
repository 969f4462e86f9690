using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;
using Npgsql;

namespace Cluster.Api.Archive.Tests;

/// <summary>The archive behind a real PgBouncer, whose server connections have another time zone and date style.</summary>
[Tier(Tier.Full)]
public sealed class PoolerTests(PostgresFixture postgres)
{
    /// <summary>Options that would put state into the session, if the archive honoured them.</summary>
    private const string SessionOptions = ";Search Path=elsewhere;Max Auto Prepare=20;Auto Prepare Min Usages=1";

    [Theory]
    [InlineData("pool_mode = session")]
    [InlineData("pool_mode = transaction\ndefault_pool_size = 1")]
    [InlineData("pool_mode = transaction\ndefault_pool_size = 3\nserver_round_robin = 1\nserver_reset_query_always = 1")]
    public async Task Two_clusters_share_a_pool_and_each_writes_searches_verifies_and_trims_its_own_archive(string settings)
    {
        Assert.SkipUnless(Programs.Installed(PgBouncer.Program), Programs.Missing(PgBouncer.Program));
        using PgBouncer pooler = await PgBouncer.StartAsync(postgres.Server, settings);

        await Task.WhenAll(UseArchiveAsync(pooler, events: 250), UseArchiveAsync(pooler, events: 330));

        // The pool's next client inherits nothing.
        await using var other = new NpgsqlConnection($"{pooler.Connection};Pooling=false");
        await other.OpenAsync();
        await using var state = new NpgsqlCommand(
            """
            select concat_ws('|', current_setting('search_path'), current_setting('statement_timeout'),
                (select count(*) from pg_prepared_statements),
                (select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()))
            """,
            other);
        Assert.Equal("\"$user\", public|0|0|0", await state.ExecuteScalarAsync());
    }

    private async Task UseArchiveAsync(PgBouncer pooler, int events)
    {
        await using TestArchive direct = postgres.New();
        ArchiveOptions options = direct.Options with { Connection = pooler.Connection + SessionOptions };
        await using var database = new ArchiveDatabase(options);
        var history = new FakeHistory();
        history.Emit(events);
        await using (var archiver = new RunningArchiver(database, history.NewNode(1)))
        {
            await Eventually.Holds(() => archiver.Status.Rows == events || archiver.Status.Failures > 0, "the events' rows");
            Assert.True(archiver.Status.Failures == 0, archiver.Log);
            await ArchiverTests.HoldsAsync(direct, history);
        }

        DateTime at = DateTime.UnixEpoch.AddMilliseconds(history.Events[6].AtUnixMs);
        ArchiveAnswer found = await new ArchiveReader(database)
            .ReadAsync(new HistoryQuery { Limit = 10, From = at, To = at }, default);
        Assert.Equal(history.Events[6].Document, Assert.Single(found.Entries).Document);
        Assert.Equal(history.Events[0].AtUnixMs, found.OldestUnixMs);

        DateOnly nextYear = DateOnly.FromDateTime(DateTime.UtcNow).AddYears(1);
        await using var later = new ArchiveDatabase(
            options with { RetentionMonths = 1, Today = () => nextYear, OwnToday = () => nextYear });
        await new ArchiveWriter(later, 2).TendAsync(null, default);
        ChainFindings chain = await new ChainChecker(database).CheckAsync(null, 1000, null, default);
        Assert.Equal((events + 1, events + 1, null), (chain.FirstRow, chain.LastRow, chain.Bad));
    }
}
