using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Npgsql;

namespace Cluster.Api.Server.Tests;

/// <summary>Real daemons with a real PostgreSQL, which comes and goes.</summary>
[Tier(Tier.Default)]
public sealed class ArchiveDaemonTests
{
    private const string Password = "opensesame-4711";

    [Fact]
    public async Task Daemons_archive_their_history_across_leaders_and_live_without_the_database()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using var nodes = new ProcessNodes(3)
        {
            LogLevel = "information",
            Environment = new Dictionary<string, string> { ["ARCHIVE_PASSWORD"] = Password },
            Extra = $$"""
                timing: { profile: wan, tolerance: 0s }
                archive: { connection: "{{server.Connection}}", password: "env:ARCHIVE_PASSWORD" }
                """,
        };
        await nodes.StartAsync(0, 1, 2);
        int leader = ProcessNodes.Leader(await nodes.AllUpAsync(0));
        await HasAllAsync(server, nodes, leader);

        // The database goes away; changes are made and told all the same.
        await server.CrashAsync();
        using (HttpResponseMessage changed = await nodes.PostAsync(leader, "/v1/nodes/n1/maintenance", """{"who":"eve"}"""))
        {
            Assert.True(changed.IsSuccessStatusCode, await changed.Content.ReadAsStringAsync());
        }

        JsonElement alone = await HistoryAsync(nodes, leader, "who=EVE");
        Assert.Equal(("cluster", 1), (alone.GetProperty("source").GetString(), alone.GetProperty("entries").GetArrayLength()));
        Assert.True(alone.TryGetProperty("archiveTrouble", out _));

        // It comes back under another leader.
        nodes[leader].Crash();
        int next = (leader + 1) % 3;
        await nodes.UntilAsync(next, "another leader", cluster => ProcessNodes.Leader(cluster) is var at && at >= 0 && at != leader);
        await server.StartAgainAsync();
        await HasAllAsync(server, nodes, next);
        JsonElement archived = await HistoryAsync(nodes, next, "who=EVE");
        Assert.Equal(("archive", 1), (archived.GetProperty("source").GetString(), archived.GetProperty("entries").GetArrayLength()));
        using JsonDocument check = JsonDocument.Parse(await nodes.GetAsync(next, "/v1/history/check"));
        Assert.False(check.RootElement.TryGetProperty("bad", out _), check.RootElement.GetRawText());
        foreach (int at in new[] { 0, 1, 2 })
        {
            nodes[at].Crash();
            Assert.DoesNotContain(Password, (await nodes[at].EndAsync()).Error, StringComparison.Ordinal);
        }
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task What_was_dropped_before_there_was_an_archive_is_told_and_fence_operations_are_there_all_the_same()
    {
        Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.StopAsync();
        await using var nodes = new ProcessNodes(3) { Extra = $$"""
            timing: { tolerance: 0s }
            limits: { eventsRetained: 1000 }
            archive: { connection: "{{server.Connection}}" }
            """ };
        await nodes.StartAsync(0, 1, 2);
        int leader = ProcessNodes.Leader(await nodes.AllUpAsync(0));

        // One operation from before the gap, one from after it.
        int[] others = [.. new[] { 0, 1, 2 }.Where(at => at != leader)];
        await ConfirmAsync(nodes, leader, others[0]);
        for (int at = 0; at < 1100; at++)
        {
            using HttpResponseMessage changed = await nodes.PostAsync(leader, $"/v1/nodes/n{leader + 1}/maintenance", $$"""{"who":"eve","on":{{(at % 2 == 0 ? "true" : "false")}}}""");
            Assert.True(changed.IsSuccessStatusCode, await changed.Content.ReadAsStringAsync());
        }

        await nodes.StartAsync(others[0]);
        await nodes.AllUpAsync(leader);
        await ConfirmAsync(nodes, leader, others[1]);
        await server.StartAgainAsync();
        await using var connection = new NpgsqlConnection($"{server.Connection};Pooling=false");
        await connection.OpenAsync();
        await Eventually.Holds(
            async () => await AskAsync(connection, "select string_agg(case when listed then 'listed' else 'told' end, ' ' order by row_number) from cluster_archive.history where kind = 'fence-operation'") as string == "listed told",
            "both operations to be archived");
        Assert.Equal(1L, await AskAsync(connection, "select count(*) from cluster_archive.history where kind = 'history-gap' and row_number = 1"));
        JsonElement entries = (await HistoryAsync(nodes, leader, "evidence=confirmed-by-human")).GetProperty("entries");
        Assert.Equal(["cluster.node-fenced", "cluster.fence-operation"], entries.EnumerateArray().Select(entry => entry.GetProperty("type").GetString()));
    }

    /// <summary>A node dies, and somebody says that it is off.</summary>
    private static async Task ConfirmAsync(ProcessNodes nodes, int leader, int dead)
    {
        nodes[dead].Crash();
        await nodes.UntilAsync(leader, "the death to be known", cluster => cluster.GetProperty("nodes")[dead].GetProperty("state").GetString() == "down");
        using HttpResponseMessage confirmed = await nodes.PostAsync(leader, $"/v1/nodes/n{dead + 1}/confirm-fenced", $$"""{"who":"ann","node":"n{{dead + 1}}"}""");
        Assert.True(confirmed.IsSuccessStatusCode, await confirmed.Content.ReadAsStringAsync());
    }

    /// <summary>Null also where the table is not there yet.</summary>
    private static async Task<object?> AskAsync(NpgsqlConnection connection, string question)
    {
        await using var command = new NpgsqlCommand(question, connection);
        try
        {
            return await command.ExecuteScalarAsync();
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            return null;
        }
    }

    /// <summary>Waits until the archive holds exactly the events that the node tells, in their order.</summary>
    private static Task HasAllAsync(PostgresServer server, ProcessNodes nodes, int at) => Eventually.Holds(
        async () =>
        {
            using JsonDocument page = JsonDocument.Parse(await nodes.GetAsync(at, "/v1/events?limit=1000"));
            string told = string.Join(' ', page.RootElement.GetProperty("events").EnumerateArray().Select(each => each.GetProperty("id").GetString()));
            await using var connection = new NpgsqlConnection($"{server.Connection};Pooling=false");
            await connection.OpenAsync();
            return await AskAsync(connection, "select string_agg(log_index || '.' || ordinal, ' ' order by row_number) from cluster_archive.history where part = 0") as string == told;
        },
        "all events to be archived, each once");

    private static async Task<JsonElement> HistoryAsync(ProcessNodes nodes, int at, string query)
    {
        using JsonDocument document = JsonDocument.Parse(await nodes.GetAsync(at, $"/v1/history?{query}"));
        return document.RootElement.Clone();
    }
}
