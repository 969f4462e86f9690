using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Archive.Tests;

/// <summary>The database fails at the worst moment, and everything is archived once all the same. Each test has a server of its own.</summary>
[Tier(Tier.Default)]
public sealed class CrashTests
{
    /// <summary>Each commit of rows waits as long as there is a pause: all rows are written by then, and nothing counts yet.</summary>
    private const string SlowCommit =
        """
        create table pause (is_on boolean);
        insert into pause values (true);
        create function wait_at_commit() returns trigger language plpgsql as $$ begin if exists (select from pause) then perform pg_sleep(60); end if; return null; end $$;
        create constraint trigger wait_at_commit after update on archive deferrable initially deferred for each row when (new.last_row <> old.last_row) execute function wait_at_commit();
        """;

    [Fact]
    public async Task A_session_that_is_killed_between_the_copy_and_the_commit_leaves_nothing_behind()
    {
        await using PostgresServer server = await StartAsync();
        await using var archive = new TestArchive(server, "one");
        FakeHistory history = await AtCommitAsync(archive);
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(2));
        await CommittingAsync(archive);
        await archive.SqlAsync("delete from pause; select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'");
        await ArchiverTests.HoldsAsync(archive, history);
        Assert.True(archiver.Status.Failures > 0);
    }

    [Fact]
    public async Task A_server_that_crashes_between_the_copy_and_the_commit_goes_on_where_it_was()
    {
        await using PostgresServer server = await StartAsync();
        await using var archive = new TestArchive(server, "one");
        FakeHistory history = await AtCommitAsync(archive);
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(2));
        await CommittingAsync(archive);
        await archive.SqlAsync("delete from pause");
        await server.CrashAsync();
        history.Emit(250);
        await Eventually.Holds(() => archiver.Status.Waiting is { Events: 500 }, "the lag to be told");
        await server.StartAgainAsync();
        await ArchiverTests.HoldsAsync(archive, history);
        await Eventually.Holds(() => archiver.Log.Contains("Archiving has resumed", StringComparison.Ordinal), "the end of the trouble to be told");
    }

    [Fact]
    public async Task A_server_that_is_stopped_and_started_again_and_again_gets_everything_once()
    {
        await using PostgresServer server = await StartAsync();
        await using var archive = new TestArchive(server, "one");
        var history = new FakeHistory();
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1));
        for (int round = 0; round < 4; round++)
        {
            history.Emit(1500);
            await Task.Delay(50 * (round + 1));
            await (round % 2 == 0 ? server.CrashAsync() : server.StopAsync());
            history.Emit(100);
            await server.StartAgainAsync();
        }

        await ArchiverTests.HoldsAsync(archive, history);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_server_that_stands_still_holds_nobody_up_for_long()
    {
        await using PostgresServer server = await StartAsync();
        await using var archive = new TestArchive(server, "one");
        var history = new FakeHistory();
        history.Emit(10);
        var archiver = new RunningArchiver(archive.Database(patience: TimeSpan.FromSeconds(1)), history.NewNode(1));
        await ArchiverTests.HoldsAsync(archive, history);
        server.Freeze();
        history.Emit(10);
        await Eventually.Holds(() => archiver.Status.Failures > 0, "the archiver to give up");
        await Eventually.Ends(archiver.DisposeAsync().AsTask(), "the archiver to stop although the server stays frozen");
        server.Thaw();
        await using var next = new RunningArchiver(archive.Database(), history.NewNode(2));
        await ArchiverTests.HoldsAsync(archive, history);
    }

    [Fact]
    public async Task A_full_disk_is_waited_for_until_there_is_room()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        string folder = Directory.CreateTempSubdirectory("postgres-").FullName;
        try
        {
            using TinyDisk disk = TinyDisk.Mount(folder, 80 * 1024);
            await using PostgresServer server = await PostgresServer.StartAsync(folder);
            await using var archive = new TestArchive(server, "one");
            var history = new FakeHistory();
            await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1));
            history.Emit(100);
            await ArchiverTests.HoldsAsync(archive, history);
            disk.Fill();
            history.Emit(5000);
            await Eventually.Holds(() => archiver.Status.Failures > 2, "the disk to be too small");
            disk.Free();
            await server.RestartIfEndedAsync();
            await ArchiverTests.HoldsAsync(archive, history);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<PostgresServer> StartAsync()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        return await PostgresServer.StartAsync();
    }

    /// <summary>An empty archive whose commits wait, and events for it.</summary>
    private static async Task<FakeHistory> AtCommitAsync(TestArchive archive)
    {
        await new ArchiveWriter(archive.Database(), 1).OpenAsync(default);
        await archive.SqlAsync(SlowCommit);
        var history = new FakeHistory();
        history.Emit(250);
        return history;
    }

    private static async Task CommittingAsync(TestArchive archive)
    {
        await Eventually.Holds(async () => (long)(await archive.SqlAsync("select count(*) from pg_stat_activity where wait_event = 'PgSleep'"))! > 0, "a commit to wait");
        Assert.Equal(0, await archive.CountAsync());
    }
}
