using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;

namespace Cluster.Api.Archive.Tests;

[Tier(Tier.Default)]
public sealed class ArchiverTests(PostgresFixture postgres)
{
    [Fact]
    public async Task Everything_is_archived_once_and_then_all_is_quiet()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        history.Emit(450);
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1));
        await HoldsAsync(archive, history);
        history.Emit(7);
        await HoldsAsync(archive, history);
        await Eventually.Holds(() => archiver.Status.Waiting is { Events: 0 }, "nothing to wait");
        Assert.Equal((457, 0, 0), (archiver.Status.Rows, archiver.Status.Failures, archiver.Status.Gaps));

        // The cluster's log gets an entry for the new archive, and none for each batch.
        Assert.Equal(1, history.Marks);
    }

    [Fact]
    public async Task The_cluster_remembers_after_a_while_what_was_archived()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        history.Emit(1);
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1), RunningArchiver.Quick with { MarkAfter = TimeSpan.FromMilliseconds(50) });
        await Eventually.Holds(() => history.Marks == 1, "the archive to be made known");
        history.Emit(5);
        await Eventually.Holds(() => history.Mark.Through.Index == 6, "what was archived to be remembered");
        int marks = history.Marks;
        await Task.Delay(300);
        Assert.Equal(marks, history.Marks);
    }

    [Fact]
    public async Task A_node_that_does_not_lead_leaves_the_database_alone()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        history.Emit(3);
        FakeHistory.Node node = history.NewNode(null);
        await using var archiver = new RunningArchiver(archive.Database(), node);
        await Task.Delay(200);
        Assert.Null(archiver.Status.Waiting);
        Assert.Equal(0L, await archive.SqlAsync($"select count(*) from pg_namespace where nspname = '{archive.Options.Schema}'"));
        node.Term = 2;
        await HoldsAsync(archive, history);
    }

    [Fact]
    public async Task Leaders_that_come_and_go_and_believe_to_lead_at_once_archive_everything_once()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        FakeHistory.Node[] nodes = [.. Enumerable.Range(0, 3).Select(_ => history.NewNode(null))];
        RunningArchiver[] archivers = [.. nodes.Select((node, at) => new RunningArchiver(archive.Database($"n{at}"), node))];
        for (ulong term = 1; term <= 12; term++)
        {
            // Who led before is not told: it finds out by the database.
            nodes[term % 3].Term = term;
            history.Emit(150);
            await Task.Delay(30);
        }

        await HoldsAsync(archive, history);
        // The former leader may have written everything before the newest one has taken the archive over.
        await Eventually.Holds(
            async () => await archive.SqlAsync("select writer_term from archive") is 12L, "the newest leader to take over");
        foreach (RunningArchiver archiver in archivers)
        {
            await archiver.DisposeAsync();
        }
    }

    [Fact]
    public async Task What_was_lost_before_it_could_be_archived_is_said()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        history.Emit(300);
        history.Drop(100);
        await using (var archiver = new RunningArchiver(archive.Database(), history.NewNode(1)))
        {
            await Eventually.Holds(async () => await archive.IsThereAsync() && await archive.CountAsync() == 201, "the rest to be archived");
            Assert.Equal(1, archiver.Status.Gaps);
            Assert.Contains("Events after 0.0 through 100.1 were dropped", archiver.Log, StringComparison.Ordinal);
        }

        history.Emit(500);
        history.Drop(400);
        await using (new RunningArchiver(archive.Database(), history.NewNode(2)))
        {
            await Eventually.Holds(async () => await archive.CountAsync() == 201 + 1 + 300, "the rest to be archived");
        }

        Assert.Equal("0.0-100.1 300.1-500.1", await archive.SqlAsync(
            "select string_agg(concat(document::json->'data'->>'from', '-', document::json->'data'->>'to'), ' ' order by row_number) from history where kind = 'history-gap'"));
        Assert.Null((await new ChainChecker(archive.Database()).CheckAsync(null, 10_000, null, default)).Bad);
    }

    [Fact]
    public async Task A_fence_operation_that_was_forgotten_counts_as_a_gap()
    {
        await using TestArchive archive = postgres.New();
        var history = new FakeHistory();
        history.Emit(9);
        history.Forget(7);
        await using var archiver = new RunningArchiver(archive.Database(), history.NewNode(1));
        await HoldsAsync(archive, history);
        await Eventually.Holds(() => archiver.Status.Gaps > 0, "the gap to be counted");
        Assert.Equal((1, 1), (archiver.Status.Gaps, await archive.CountAsync("kind = 'history-gap' and operation = 7")));
    }

    [Fact]
    public async Task An_archive_that_reaches_further_than_the_cluster_is_not_gone_on_with()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, 100), default);
        var restored = new FakeHistory();
        restored.Emit(50);
        await using var archiver = new RunningArchiver(archive.Database(), restored.NewNode(2));
        await Eventually.Holds(() => archiver.Log.Contains("reaches 100.1, but the cluster is only at 50.1", StringComparison.Ordinal), "the archiver to refuse");
        restored.Emit(100);
        await HoldsAsync(archive, restored);
    }

    [Fact]
    public async Task The_same_place_with_another_event_is_another_past()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), [.. FakeHistory.Some(1, 9), FakeHistory.Event(10, at: DateTime.UnixEpoch)], default);
        var anew = new FakeHistory();
        anew.Emit(20);
        await using var archiver = new RunningArchiver(archive.Database(), anew.NewNode(2));
        await Eventually.Holds(() => archiver.Log.Contains("it holds a different history", StringComparison.Ordinal), "the archiver to refuse");
        Assert.Equal(10, await archive.CountAsync());
    }

    /// <summary>Waits until the archive has all events, and sees to it that it has nothing else and each once.</summary>
    internal static async Task HoldsAsync(TestArchive archive, FakeHistory history)
    {
        long expected = history.Events.Count;
        await Eventually.Holds(async () => await archive.IsThereAsync() && await archive.CountAsync() >= expected, $"{expected} events to be archived");
        Assert.Equal(
            string.Join(' ', history.Events.Select(each => each.Position.Event.Index)),
            await archive.SqlAsync("select string_agg(log_index::text, ' ' order by row_number) from history"));
        Assert.Null((await new ChainChecker(archive.Database()).CheckAsync(null, 100_000, null, default)).Bad);
    }
}
