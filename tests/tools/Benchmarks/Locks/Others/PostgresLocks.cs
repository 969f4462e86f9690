using Cluster.Tests.Support;
using Npgsql;

namespace Cluster.Benchmarks.Locks.Others;

/// <summary>PostgreSQL's session advisory locks by prepared statements; nothing of them is written to disk.</summary>
internal sealed class PostgresLocks : ILockService
{
    private const string Programs15 = "/usr/lib/postgresql/15/bin";

    private readonly ServerProcess _server;
    private readonly string _connection;

    private PostgresLocks(ServerProcess server, int port, string name)
    {
        _server = server;
        _connection = $"Host=127.0.0.1;Port={port};Username=postgres;Database=postgres;Pooling=false";
        Name = name;
    }

    public string Name { get; }

    /// <summary>The connection string for its Unix socket.</summary>
    public required string ByUnixSocket { get; init; }

    /// <summary>Null when it is not installed.</summary>
    public static async Task<ILockService?> StartAsync(string folder)
    {
        if (!File.Exists($"{Programs15}/postgres"))
        {
            return null;
        }

        // It refuses to run as root: then the package's user runs it.
        string data = Directory.CreateDirectory(Path.Combine(folder, "postgres")).FullName;
        string[] asUser = NativeMethods.EffectiveUser() == 0 ? ["runuser", "-u", "postgres", "--"] : [];
        if (asUser.Length > 0)
        {
            await RunAsync("chown", "postgres", data);
        }

        string[] create = [.. asUser, $"{Programs15}/initdb", "-D", data, "-U", "postgres", "--auth=trust", "--no-sync"];
        await RunAsync(create[0], create[1..]);
        int port = FreePorts.Take();
        string[] serve = [.. asUser, $"{Programs15}/postgres", "-D", data, "-p", $"{port}", "-k", data, "-c", "listen_addresses=127.0.0.1"];
        ServerProcess server = await ServerProcess.StartAsync(port, Cluster.Tests.Support.Programs.Find(serve[0]) ?? serve[0], serve[1..]);
        ProcessResult version = await ProcessRunner.RunAsync($"{Programs15}/postgres", ["--version"], TimeSpan.FromSeconds(10));
        return new PostgresLocks(server, port, $"PostgreSQL {version.Output.Split(' ')[2]}")
        {
            ByUnixSocket = $"Host={data};Port={port};Username=postgres;Database=postgres;Pooling=false",
        };
    }

    public async Task<ILockClient> ConnectAsync(int number)
    {
        NpgsqlConnection connection = new(_connection);
        await Eventually.Holds(() => TryOpen(connection), "PostgreSQL to take connections");
        NpgsqlCommand take = new($"SELECT pg_advisory_lock({number})", connection);
        NpgsqlCommand give = new($"SELECT pg_advisory_unlock({number})", connection);
        await take.PrepareAsync();
        await give.PrepareAsync();
        return new Client(connection, take, give);
    }

    public ValueTask DisposeAsync()
    {
        _server.Dispose();
        return ValueTask.CompletedTask;
    }

    private static bool TryOpen(NpgsqlConnection connection)
    {
        try
        {
            connection.Open();
            return true;
        }
        catch (NpgsqlException)
        {
            return false; // it listens before it is ready
        }
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, TimeSpan.FromMinutes(1));
        if (result.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} failed: {result.Error}");
        }
    }

    private sealed class Client(NpgsqlConnection connection, NpgsqlCommand take, NpgsqlCommand give) : ILockClient
    {
        public async ValueTask UseAsync()
        {
            await take.ExecuteNonQueryAsync();
            if (await give.ExecuteScalarAsync() is not true)
            {
                throw new IOException("PostgreSQL reports that the lock was not held");
            }
        }

        public async ValueTask DisposeAsync()
        {
            await take.DisposeAsync();
            await give.DisposeAsync();
            await connection.DisposeAsync();
        }
    }
}
