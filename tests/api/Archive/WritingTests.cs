using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Schema;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;
using Cluster.Api.Contract;
using Npgsql;

namespace Cluster.Api.Archive.Tests;

[Tier(Tier.Default)]
public sealed class WritingTests(PostgresFixture postgres)
{
    [Fact]
    public async Task What_is_written_is_there_with_how_far_it_got()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead head = await writer.OpenAsync(default);
        Assert.Equal((0, default), (head.Row, head.Last));
        head = await writer.AppendAsync(head, FakeHistory.Some(1, 30), default);
        head = await writer.AppendAsync(head, FakeHistory.Some(31, 10), default);
        Assert.Equal((40, "40.1"), (head.Row, $"{head.Last}"));
        Assert.Equal(head, await new ArchiveWriter(archive.Database(), 1).OpenAsync(default));
        Assert.Equal(40, await archive.CountAsync());
        Assert.Equal("silent", await archive.SqlAsync("select document::json->'data'->>'reason' from history where log_index = 40"));
    }

    [Theory]
    [InlineData("LATIN1")]
    [InlineData("WIN1251")]
    public async Task A_name_that_the_encoding_lacks_is_stored_and_found(string encoding)
    {
        await using TestArchive archive = postgres.New();
        string name = $"in_{encoding.ToLowerInvariant()}";
        await archive.SqlAsync($"create database {name} encoding '{encoding}' locale 'C' template template0");
        await using var database =
            new ArchiveDatabase(archive.Options with { Connection = $"{archive.Options.Connection};Database={name}" });
        var writer = new ArchiveWriter(database, 1);

        ArchiveHead head = await writer.AppendAsync(await writer.OpenAsync(default), FakeHistory.Some(1, 1), default);
        var first = new KnownRow($"{head.Archive:D}", head.Row, head.Hash);
        head = await writer.AppendAsync(head, [FakeHistory.Event(2, reason: "\u0141ucja \u00E9 \U0001F527")], default);

        var query = new HistoryQuery { Text = "\u0141ucja \u00E9", Limit = 10 };
        Assert.Single((await new ArchiveReader(database).ReadAsync(query, default)).Entries);
        Assert.True(await new ChainChecker(database).FollowsAsync(first, head, 10, default));
    }

    [Fact]
    public async Task A_writer_that_was_deposed_is_refused_by_the_database()
    {
        await using TestArchive archive = postgres.New();
        var old = new ArchiveWriter(archive.Database("n1"), 5);
        ArchiveHead head = await old.AppendAsync(await old.OpenAsync(default), FakeHistory.Some(1, 3), default);
        var next = new ArchiveWriter(archive.Database("n2"), 6);
        Assert.Equal(head, await next.OpenAsync(default));

        // It slept through the election, and goes on where it stood.
        ArchiveException refused = await Assert.ThrowsAsync<ArchiveException>(() => old.AppendAsync(head, FakeHistory.Some(4, 3), default));
        Assert.Equal(ArchiveFault.Deposed, refused.Fault);
        Assert.Contains("n2 archives as leader of term 6", refused.Message, StringComparison.Ordinal);
        Assert.Equal(ArchiveFault.Deposed, (await Assert.ThrowsAsync<ArchiveException>(() => old.OpenAsync(default))).Fault);
        Assert.Equal(3, await archive.CountAsync());
        await next.AppendAsync(head, FakeHistory.Some(4, 3), default);
        Assert.Equal(6, await archive.CountAsync());
    }

    [Fact]
    public async Task A_writer_whose_view_is_old_writes_nothing()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        ArchiveHead before = await writer.OpenAsync(default);
        await writer.AppendAsync(before, FakeHistory.Some(1, 3), default);

        // As after a commit whose answer got lost.
        Assert.Equal(ArchiveFault.Moved, (await Assert.ThrowsAsync<ArchiveException>(() => writer.AppendAsync(before, FakeHistory.Some(1, 3), default))).Fault);
        Assert.Equal(3, await archive.CountAsync());
    }

    [Fact]
    public async Task Many_may_prepare_a_new_schema_at_once()
    {
        await using TestArchive archive = postgres.New();
        ArchiveHead[] heads = await Task.WhenAll(Enumerable.Range(0, 6).Select(at => new ArchiveWriter(archive.Database($"n{at}"), 1).OpenAsync(default)));
        Assert.Single(heads.Select(head => head.Archive).Distinct());
        Assert.Equal(1L, await archive.SqlAsync("select count(*) from schema_version"));
    }

    [Fact]
    public async Task A_schema_of_a_newer_release_is_left_alone()
    {
        await using TestArchive archive = postgres.New();
        await new ArchiveWriter(archive.Database(), 1).OpenAsync(default);
        await archive.SqlAsync($"insert into schema_version values ({ArchiveSchema.Newest + 1}, 'what is to come')");
        ArchiveException refused = await Assert.ThrowsAsync<ArchiveException>(() => new ArchiveWriter(archive.Database(), 2).OpenAsync(default));
        Assert.Equal(ArchiveFault.Unusable, refused.Fault);
        Assert.Contains("made by a newer release", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1L, await archive.SqlAsync("select writer_term from archive"));
        ArchiveException question = await Assert.ThrowsAsync<ArchiveException>(() => new ArchiveReader(archive.Database()).ReadAsync(new HistoryQuery { Limit = 1 }, default));
        Assert.Contains("made by a newer release", question.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_archive_of_another_cluster_is_left_alone()
    {
        await using TestArchive archive = postgres.New();
        await new ArchiveWriter(archive.Database(), 9).OpenAsync(default);
        await using var other = new ArchiveDatabase(archive.Options with { Cluster = "prod" });
        ArchiveException refused = await Assert.ThrowsAsync<ArchiveException>(() => new ArchiveWriter(other, 10).OpenAsync(default));
        Assert.Equal(ArchiveFault.Unusable, refused.Fault);
        Assert.Equal(9L, await archive.SqlAsync("select writer_term from archive"));
    }

    [Fact]
    public async Task A_held_lock_is_waited_for_only_so_long()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        var hasty = new ArchiveWriter(archive.Database(patience: TimeSpan.FromSeconds(3)), 1);
        ArchiveHead head = await writer.OpenAsync(default);
        await using (var holder = new NpgsqlConnection($"{archive.Options.Connection};Search Path={archive.Options.Schema};Pooling=false"))
        {
            await holder.OpenAsync();
            await using var hold = new NpgsqlCommand("begin; lock table archive", holder);
            await hold.ExecuteNonQueryAsync();
            ArchiveException slow =
                await Assert.ThrowsAsync<ArchiveException>(() => hasty.AppendAsync(head, FakeHistory.Some(1, 3), default));
            Assert.Equal(ArchiveFault.Unavailable, slow.Fault);
            Assert.Contains("takes too long", slow.Message, StringComparison.Ordinal);
        }

        await Eventually.Holds(async () => await archive.CountAsync() == 0, "the lock to be given back");
        Assert.Equal(3, (await writer.AppendAsync(head, FakeHistory.Some(1, 3), default)).Row);
    }

    [Fact]
    public async Task Text_that_the_database_can_not_keep_does_not_stop_anything()
    {
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        const string Odd = "a\0b 'c' \\x \" 😀";
        await writer.AppendAsync(await writer.OpenAsync(default), [FakeHistory.Event(1, "n\0", Odd)], default);
        ArchiveAnswer answer = await new ArchiveReader(archive.Database()).ReadAsync(new HistoryQuery { Limit = 5, Text = "😀" }, default);
        Assert.Equal(Odd, ((NodeDownData)HistoryRecord.Read(Assert.Single(answer.Entries).Document).Data).Reason);
        Assert.Null((await new ChainChecker(archive.Database()).CheckAsync(null, 10, null, default)).Bad);
    }

    [Fact]
    public async Task A_password_is_read_at_each_connection_and_never_told()
    {
        await using TestArchive archive = postgres.New();
        const string Secret = "opensesame";
        string user = PostgresServer.GuardedUser;
        await archive.SqlAsync($"create role {user} login password '{Secret}'");
        Func<string> password = () => throw new InvalidOperationException("the file is gone");
        string connection = archive.Options.Connection.Replace("Username=postgres", $"Username={user}", StringComparison.Ordinal);
        await using var database = new ArchiveDatabase(archive.Options with { Connection = connection, Password = () => password() });
        await RefusedAsync("the file is gone");
        password = () => "Opensesame";
        await RefusedAsync("rejected the login");
        password = () => Secret;
        await RefusedAsync("the daemon's user must own the schema or be allowed to create it");
        await archive.SqlAsync($"grant create on database postgres to {user}");
        Assert.Equal(0, (await new ArchiveWriter(database, 1).OpenAsync(default)).Row);

        async Task RefusedAsync(string why)
        {
            ArchiveException error = await Assert.ThrowsAsync<ArchiveException>(() => new ArchiveWriter(database, 1).OpenAsync(default));
            Assert.Contains(why, error.Message, StringComparison.Ordinal);
            Assert.DoesNotContain(Secret, error.ToString(), StringComparison.OrdinalIgnoreCase);
        }
    }

    [Theory]
    [InlineData("Host=127.0.0.1;Port=1;Username=x", "can't be reached")]
    [InlineData("Host=127.0.0.1;Port=PORT;Username=postgres;Database=none", "does not exist")]
    [InlineData("Host=127.0.0.1;Port=PORT;Username=postgres;SSL Mode=Require", "can't be reached")]
    public async Task Why_a_database_can_not_be_used_is_said(string connection, string why)
    {
        await using TestArchive archive = postgres.New();
        string there = connection.Replace("PORT", $"{postgres.Server.Port}", StringComparison.Ordinal);
        await using var database = new ArchiveDatabase(archive.Options with { Connection = there });
        ArchiveException error = await Assert.ThrowsAsync<ArchiveException>(() => new ArchiveWriter(database, 1).OpenAsync(default));
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }
}
