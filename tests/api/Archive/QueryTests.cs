using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Tests.Support;
using Cluster.Api.Archive.Writing;
using Cluster.Api.Contract;
using Cluster.Membership;
using Npgsql;

namespace Cluster.Api.Archive.Tests;

[Tier(Tier.Default)]
public sealed class QueryTests(PostgresFixture postgres)
{
    private static readonly DateTime s_begin = new(2026, 5, 1, 12, 0, 0, DateTimeKind.Utc);

    private static readonly HistoryRecord[] s_records =
    [
        Record(1, "node-down", new NodeDownData("n1", 1, "silent", 900) { Epoch = 1 }),
        Record(2, "fence-opened", new FenceOpenedData(2, "n1", 1, FenceKind.Reboot, "Smoke 100%_a", "Ann (night)") { Epoch = 1 }),
        Record(3, "fence-attempt-started", new FenceAttemptStartedData(2, 1, "n1", "n2", 1, FenceAttemptAction.Off) { Epoch = 1 }),
        Record(4, "node-fenced", new NodeFencedData("n1", 1, Evidence.ObservedOff, 2, null) { Epoch = 1 }),
        Record(4, "fence-closed", new FenceClosedData(2, "n1", "fenced") { Epoch = 1 }, ordinal: 2),
        Record(4, "fence-operation", new FenceClosedData(2, "n1", "fenced") { Epoch = 1 }, ordinal: 2, part: 1) with { IsListed = false },
        Record(5, "group-start", new GroupStartData("dlm", 3, [new GroupEventMember(9, 0, "n3", 3, "10.0.0.3:1")], []) { Epoch = 1 }),
        Record(6, "settings-changed", new SettingsChangedData(2, "bob") { Epoch = 1 }),
        Record(7, "voters-changed", new VotersChangedData([], [], []) { Epoch = 1 }),
        Record(8, "history-gap", new HistoryGapData("7.1", "8.1") { Epoch = 0 }),
    ];

    public static TheoryData<string, HistoryQuery> Questions() => new()
    {
        { "8.1 7.1 6.1 5.1 4.2 4.1 3.1 2.1 1.1", new() { Limit = 100 } },
        { "8.1 7.1", new() { Limit = 2 } },
        { "6.1 5.1", new() { Limit = 2, Before = Position("7.1") } },
        { "4.1 3.1 2.1 1.1", new() { Limit = 9, Before = Position("4.2") } },
        { "4.2 4.1 3.1 2.1 1.1", new() { Limit = 9, Before = Position("4.2.1") } },
        { "3.1", new() { Limit = 9, Node = "n2" } },
        { "5.1", new() { Limit = 9, Node = "n3" } },
        { "4.2 4.1 3.1 2.1", new() { Limit = 9, Operation = 2 } },
        { "4.1", new() { Limit = 9, Evidence = "observed-off" } },
        { "2.1", new() { Limit = 9, Who = "ann (N" } },
        { "2.1", new() { Limit = 9, Text = "smoke 100%_" } },
        { "", new() { Limit = 9, Text = "smoke_" } },
        { "7.1 4.1 1.1", new() { Limit = 9, Family = "node" } },
        { "4.2 3.1 2.1", new() { Limit = 9, Family = "fence" } },
        { "8.1", new() { Limit = 9, Family = "history" } },
        { "4.2 4.1 3.1", new() { Limit = 9, From = s_begin.AddMinutes(3), To = s_begin.AddMinutes(4) } },
        { "4.1", new() { Limit = 9, Family = "node", Node = "n1", From = s_begin.AddMinutes(2) } },
    };

    [Theory]
    [MemberData(nameof(Questions))]
    public async Task The_archive_and_the_cluster_mean_the_same_by_a_question(string expected, HistoryQuery query)
    {
        Assert.Equal(expected, string.Join(' ', s_records.Reverse().Where(query.Takes).Take(query.Limit).Select(record => $"{record.Position}")));
        await using TestArchive archive = postgres.New();
        var writer = new ArchiveWriter(archive.Database(), 1);
        await writer.AppendAsync(await writer.OpenAsync(default), s_records, default);
        ArchiveAnswer answer = await new ArchiveReader(archive.Database()).ReadAsync(query, default);
        Assert.Equal(expected, string.Join(' ', answer.Entries.Select(entry => $"{entry.Position}")));
        Assert.Equal(("8.1", s_begin.AddMinutes(1)), ($"{answer.Through}", DateTimeOffset.FromUnixTimeMilliseconds(answer.OldestUnixMs!.Value).UtcDateTime));
    }

    [Fact]
    public async Task The_manual_creates_a_database_that_takes_an_archive_and_its_query_lists_the_fence_operations()
    {
        string[] examples =
            [.. from block in ManualBlock.In("sql") where block.Page == "docs/operating/archive.md" select block.Code.TrimEnd('\n', ';')];
        await using TestArchive admin = postgres.New();
        foreach (string statement in examples[0].Split(';'))
        {
            await admin.SqlAsync(statement);
        }

        string connection = $"{admin.Options.Connection};Username=cluster;Database=cluster";
        await using var database = new ArchiveDatabase(admin.Options with { Connection = connection, Schema = "cluster_archive" });
        var writer = new ArchiveWriter(database, 1);
        await writer.AppendAsync(await writer.OpenAsync(default), s_records, default);

        await using var source = NpgsqlDataSource.Create(connection);
        await using NpgsqlCommand query = source.CreateCommand(
            $"select who[1] || ': ' || reason from ({examples[1]}) found(at, who, reason)");
        Assert.Equal("Ann (night): Smoke 100%_a", await query.ExecuteScalarAsync());
    }

    [Fact]
    public void A_document_of_a_kind_that_is_to_come_keeps_its_place()
    {
        CloudEvent read = HistoryRecord.Read(s_records[0].Document.Replace("node-down", "node-dreams", StringComparison.Ordinal));
        Assert.Equal(("1.1", "cluster.node-dreams"), (read.Id, read.Type));
        Assert.IsType<UnknownData>(read.Data);
    }

    [Theory]
    [InlineData("1042.1", true)]
    [InlineData("1042", true)]
    [InlineData("1042.1.3", true)]
    [InlineData("1042.1.3.4", false)]
    [InlineData("1042.1.x", false)]
    [InlineData("18446744073709551615.1", false)]
    [InlineData("", false)]
    public void Positions_are_read_as_they_are_written(string text, bool isOne)
    {
        Assert.Equal(isOne, HistoryPosition.TryParse(text, out HistoryPosition position));
        Assert.Equal(isOne ? text : "0.0", $"{position}");
    }

    private static HistoryPosition Position(string text) => HistoryPosition.TryParse(text, out HistoryPosition position) ? position : throw new ArgumentException(text);

    private static HistoryRecord Record(ulong index, string kind, EventData data, uint ordinal = 1, int part = 0) => HistoryRecord.Of(
        new HistoryPosition(new EventPosition(index, ordinal), part),
        new CloudEvent { Id = $"{index}.{ordinal}", Source = "/clusters/test", Type = $"cluster.{kind}", Subject = "x", Time = s_begin.AddMinutes(index), Data = data });
}
