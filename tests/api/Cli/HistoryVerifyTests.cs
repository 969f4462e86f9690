using Cluster.Api.Archive;
using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Cluster.Api.Cli.Tests;

public sealed class HistoryVerifyTests
{
    [Tier(Tier.Default)]
    [Fact]
    public async Task The_first_bad_row_is_named_and_ends_with_1()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using var archive = new ArchiveDatabase(new ArchiveOptions { Cluster = "test", Node = "n1", Connection = server.Connection });
        var cluster = new FakeCluster();
        for (ulong index = 1; index <= 30; index++)
        {
            cluster.EmitDown(index);
        }

        using (var stop = new CancellationTokenSource())
        {
            var archiver = new Archiver(archive, new ClusterHistorySource(cluster), new ArchivePace(), NullLogger.Instance, TimeProvider.System);
            Task running = archiver.RunAsync(stop.Token);
            await Eventually.Holds(() => archiver.Status.Rows == 30, "all to be archived");
            await stop.CancelAsync();
            await running;
        }

        await using ApiFixture api = await ApiFixture.StartAsync(cluster, archive: archive);
        Assert.Equal((0, "Rows 1 to 30 are intact: nothing was changed, removed or inserted.\n"), await VerifyAsync(api));
        await using (var connection = new NpgsqlConnection(server.Connection))
        {
            await connection.OpenAsync();
            await using var tamper = new NpgsqlCommand("update cluster_archive.history set document = replace(document, 'silent', 'asked') where row_number = 12", connection);
            Assert.Equal(1, await tamper.ExecuteNonQueryAsync());
        }

        Assert.Equal((1, "BAD: row 12 (event 12.1) was modified.\nRows 1 to 11 are intact.\n"), await VerifyAsync(api));
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_break_ends_with_1_until_it_is_accepted()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using var archive = new ArchiveDatabase(new ArchiveOptions { Cluster = "test", Node = "n1", Connection = server.Connection });
        var cluster = new FakeCluster { ArchivedRow = new KnownRow("a former one", 7, new byte[32]) };
        cluster.EmitDown(1);
        using (var stop = new CancellationTokenSource())
        {
            var archiver = new Archiver(archive, new ClusterHistorySource(cluster), new ArchivePace(), NullLogger.Instance, TimeProvider.System);
            Task running = archiver.RunAsync(stop.Token);
            await Eventually.Holds(() => cluster.Submitted > 0, "the new archive to be made known");
            await stop.CancelAsync();
            await running;
        }

        ArchiveMark mark = cluster.Commands[0].ArchiveMark;
        cluster.ArchivedRow = new KnownRow(mark.Archive, (long)mark.Row, mark.Hash.Memory);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, archive: archive);
        string note = $"{new ChainPlace(2, mark.Hash.Memory)}";
        (int code, string said) = await VerifyAsync(api);
        Assert.Equal(1, code);
        Assert.Matches($"^BAD: row 2 records that at .* --accept {note}.\n$", said);
        Assert.Equal(
            (0, "Rows 1 to 2 are intact, or were accepted: nothing was changed, removed or inserted since.\n"), await VerifyAsync(api, "--accept", note));
    }

    [Fact]
    public async Task Without_an_archive_it_says_so()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("history", "verify"));
        Assert.Contains("This node has no archive", terminal.Error, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Out)> VerifyAsync(ApiFixture api, params string[] options)
    {
        var terminal = new Terminal(api.Address.ToString());
        return (await terminal.RunAsync(["history", "verify", .. options]), terminal.Out);
    }
}
