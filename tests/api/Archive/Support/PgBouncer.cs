using System.Collections.Concurrent;
using System.Diagnostics;

namespace Cluster.Api.Archive.Tests.Support;

/// <summary>Debian's PgBouncer on loopback, in front of a test's PostgreSQL.</summary>
internal sealed class PgBouncer : IDisposable
{
    public const string Program = "pgbouncer";

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<string> _log = [];
    private readonly int _port = FreePorts.Take();
    private readonly Process _process;

    private PgBouncer(PostgresServer server, string settings)
    {
        // It refuses to run as root, and reads its files again as the user that it becomes.
        File.SetUnixFileMode(_folder.Path, File.GetUnixFileMode(_folder.Path) | UnixFileMode.OtherExecute);
        File.WriteAllText(_folder["users.txt"], "\"postgres\" \"\"\n");
        File.WriteAllText(_folder["pgbouncer.ini"], $"""
            [databases]
            pooled = host=127.0.0.1 port={server.Port} dbname=postgres timezone=Pacific/Kiritimati datestyle=German
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {_port}
            unix_socket_dir =
            auth_type = trust
            auth_file = {_folder["users.txt"]}
            {(Environment.IsPrivilegedProcess ? "user = postgres" : "")}
            {settings}

            """);
        _process = Process.Start(
            new ProcessStartInfo(Programs.Find(Program)!, [_folder["pgbouncer.ini"]]) { RedirectStandardError = true })!;
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        _process.BeginErrorReadLine();
    }

    public string Connection => $"Host=127.0.0.1;Port={_port};Username=postgres;Database=pooled";

    /// <summary>Starts one, with more lines for its section <c>[pgbouncer]</c>.</summary>
    public static async Task<PgBouncer> StartAsync(PostgresServer server, string settings)
    {
        var pooler = new PgBouncer(server, settings);
        try
        {
            await Eventually.Holds(
                () => pooler._log.Any(line => line.Contains("process up", StringComparison.Ordinal)),
                "PgBouncer to listen",
                () => string.Join('\n', pooler._log));
            return pooler;
        }
        catch
        {
            pooler.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _folder.Dispose();
    }
}
