using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>PostgreSQL's own client programs, run against a test's server.</summary>
internal static class PostgresTools
{
    /// <summary>The section of <c>clusterd.yaml</c> that makes this server the archive.</summary>
    public static string ArchiveSection(this PostgresServer server) => $"archive: {{ connection: \"{server.Connection}\" }}";

    public static async Task DumpAsync(this PostgresServer server, string path)
    {
        string dump = await RunAsync(server, "pg_dump", "--no-owner", "--schema=cluster_archive");

        // Older versions of psql do not know these two commands.
        await File.WriteAllLinesAsync(
            path, dump.Split('\n').Where(line => line.Split(' ')[0] is not (@"\restrict" or @"\unrestrict")));
    }

    public static Task LoadAsync(this PostgresServer server, string path) =>
        RunAsync(server, "psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--file", path);

    /// <summary>The rows of a query's result, as text.</summary>
    public static async Task<string[]> QueryAsync(this PostgresServer server, string query) =>
        (await RunAsync(server, "psql", "--no-psqlrc", "--tuples-only", "--no-align", "--command", query))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static Task<string> RunAsync(PostgresServer server, string program, params string[] arguments) => Command.RunAsync(
        $"/usr/lib/postgresql/15/bin/{program}",
        ["--host=127.0.0.1", $"--port={server.Port}", "--username=postgres", "--dbname=postgres", .. arguments]);
}
