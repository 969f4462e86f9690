using System.Data;
using Npgsql;

namespace Cluster.Api.Archive;

/// <summary>The few connections to the database. None is kept open while nothing happens, and each call on them ends in time.</summary>
public sealed class ArchiveDatabase : IAsyncDisposable
{
    /// <summary>One writes; the others answer questions.</summary>
    private const int MostConnections = 4;

    private const int ConnectWithinSeconds = 5;

    /// <summary>A server that does not even take back a statement is given up after this.</summary>
    private const int CancelWithinMs = 2000;

    private const int IdleSeconds = 60;

    /// <summary>Beyond what the server was told: the last resort where it does not answer at all.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    private readonly NpgsqlDataSource _source;

    /// <summary>Connects to nothing yet.</summary>
    public ArchiveDatabase(ArchiveOptions options)
    {
        Options = options;
        var text = new NpgsqlConnectionStringBuilder(options.Connection)
        {
            ApplicationName = $"clusterd {options.Node}",

            // Nothing is kept in the session, which a pooler may change after each transaction. PgBouncer also refuses a search path at start-up.
            SearchPath = null,
            MaxAutoPrepare = 0,
            NoResetOnClose = true,
            Timeout = ConnectWithinSeconds,
            CommandTimeout = (int)Math.Ceiling((options.Patience + s_grace).TotalSeconds),
            CancellationTimeout = CancelWithinMs,
            MinPoolSize = 0,
            MaxPoolSize = MostConnections,
            ConnectionIdleLifetime = IdleSeconds,
            ConnectionPruningInterval = IdleSeconds,
            Enlist = false,
            PersistSecurityInfo = false,
            IncludeErrorDetail = false,
        };
        // Without a name it is called by its connection string in logs and metrics.
        var builder = new NpgsqlSlimDataSourceBuilder(text.ConnectionString) { Name = "archive" };

        // All ways to connect, but only the types that are used: each of the others takes memory in every daemon, with or without an archive.
        builder.EnableTransportSecurity().EnableIntegratedSecurity().EnableArrays();
        if (options.Password is { } password)
        {
            builder.UsePasswordProvider(_ => password(), (_, _) => new ValueTask<string>(password()));
        }

        _source = builder.Build();
    }

    internal ArchiveOptions Options { get; }

    /// <summary>Does something in one transaction, which is taken back when that fails or takes too long.</summary>
    /// <exception cref="ArchiveException">It could not be done.</exception>
    internal Task<T> WriteAsync<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> work, CancellationToken cancellation) =>
        InTransactionAsync(IsolationLevel.ReadCommitted, work, cancellation);

    /// <summary>The same for questions: all of them see the database at one moment, whoever writes meanwhile.</summary>
    /// <exception cref="ArchiveException">It could not be done.</exception>
    internal Task<T> ReadAsync<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> work, CancellationToken cancellation) =>
        InTransactionAsync(IsolationLevel.RepeatableRead, work, cancellation);

    private async Task<T> InTransactionAsync<T>(IsolationLevel level, Func<NpgsqlConnection, CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter((2 * Options.Patience) + s_grace);
        try
        {
            await using NpgsqlConnection connection = await _source.OpenConnectionAsync(limit.Token).ConfigureAwait(false);
            await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync(level, limit.Token).ConfigureAwait(false);
            await ConfigureAsync(connection, limit.Token).ConfigureAwait(false);
            T result = await work(connection, limit.Token).ConfigureAwait(false);
            await transaction.CommitAsync(limit.Token).ConfigureAwait(false);
            return result;
        }
        catch (Exception error) when (ArchiveException.IsOfDatabase(error) && !cancellation.IsCancellationRequested)
        {
            throw ArchiveException.Of(error);
        }
    }

    /// <summary>
    /// Sets the schema and the time limits, for this transaction only.
    /// The server ends what takes too long by itself: also the transaction of a writer that was stopped in the middle, which would hold up the next one for ever.
    /// </summary>
    private async Task ConfigureAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        long patienceMs = (long)Options.Patience.TotalMilliseconds;
        await using var command = new NpgsqlCommand(
            $"set local search_path = \"{Options.Schema}\"; "
            + $"set local statement_timeout = {patienceMs}; set local lock_timeout = {patienceMs / 2}; set local idle_in_transaction_session_timeout = {patienceMs}",
            connection);
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _source.DisposeAsync();
}
