using Npgsql;

[assembly: AssemblyFixture(typeof(Cluster.Api.Archive.Tests.Support.PostgresFixture))]

namespace Cluster.Api.Archive.Tests.Support;

/// <summary>One server for all tests that leave it alone; each has a schema of its own.</summary>
public sealed class PostgresFixture : IAsyncDisposable
{
    private static int s_schemas;

    // Started by the first test that asks: most suites of this program need no database.
    private readonly Lazy<Task<PostgresServer>> _server = new(() => Task.Run(() => PostgresServer.StartAsync()));

    public PostgresServer Server
    {
        get
        {
            Assert.SkipUnless(PostgresServer.Installed, PostgresServer.Missing);
            return _server.Value.GetAwaiter().GetResult();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server.IsValueCreated)
        {
            await (await _server.Value).DisposeAsync();
        }
    }

    /// <summary>A new archive on the common server.</summary>
    internal TestArchive New() => new(Server, $"s{Interlocked.Increment(ref s_schemas)}");
}

/// <summary>An archive, and what somebody sees and does who gets at the database otherwise.</summary>
internal sealed class TestArchive(PostgresServer server, string schema) : IAsyncDisposable
{
    private readonly List<ArchiveDatabase> _databases = [];

    public ArchiveOptions Options { get; init; } = new() { Cluster = "test", Node = "n1", Connection = server.Connection, Schema = schema, Patience = TimeSpan.FromSeconds(20) };

    public ArchiveDatabase Database(string node = "n1", TimeSpan? patience = null, Func<DateOnly>? today = null, int? retention = null, Func<DateOnly>? ownToday = null)
    {
        var database = new ArchiveDatabase(Options with { Node = node, Patience = patience ?? Options.Patience, Today = today, OwnToday = ownToday ?? today, RetentionMonths = retention });
        _databases.Add(database);
        return database;
    }

    /// <summary>Runs statements as another user of the database.</summary>
    public async Task<object?> SqlAsync(string text)
    {
        await using var connection = new NpgsqlConnection($"{server.Connection};Search Path={schema};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(text, connection);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Whether its tables were made.</summary>
    public async Task<bool> IsThereAsync() => await SqlAsync($"select 1 where to_regclass('{schema}.history') is not null") is not null;

    public async Task<long> CountAsync(string condition = "true") => (long)(await SqlAsync($"select count(*) from history where {condition}"))!;

    public async ValueTask DisposeAsync()
    {
        foreach (ArchiveDatabase database in _databases)
        {
            await database.DisposeAsync();
        }
    }
}
