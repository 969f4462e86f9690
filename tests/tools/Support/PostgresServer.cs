using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Tests.Support;

/// <summary>A PostgreSQL 15 of its own (Debian's package postgresql-15) in a folder that goes with it. Root's is run by the user postgres, for it refuses to run as root.</summary>
public sealed partial class PostgresServer : IAsyncDisposable
{
    private const string Programs15 = "/usr/lib/postgresql/15/bin";
    private const string User = "postgres";
    private const int Interrupt = 2;
    private const int Quit = 3;
    private const int Continue = 18;
    private const int Halt = 19;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly string _folder;
    private readonly bool _ownsFolder;
    private readonly int _port;
    private Process? _process;

    private PostgresServer(string folder, bool ownsFolder)
    {
        _folder = folder;
        _ownsFolder = ownsFolder;
        _port = FreePorts.Take();
    }

    /// <summary>Whether it is installed.</summary>
    public static bool Installed => File.Exists($"{Programs15}/postgres");

    /// <summary>Why a test is skipped.</summary>
    public const string Missing = "not installed: postgresql-15";

    /// <summary>The one user, to be made by the test, who needs a password.</summary>
    public const string GuardedUser = "guarded";

    /// <summary>How it is reached, by TCP; there is no password.</summary>
    public string Connection => $"Host=127.0.0.1;Port={_port};Username={User};Database=postgres";

    /// <summary>Where connections are taken.</summary>
    public int Port => _port;

    private string Data => Path.Combine(_folder, "data");

    /// <summary>Makes and starts one.</summary>
    /// <param name="folder">An empty folder for it; null for one of its own.</param>
    public static async Task<PostgresServer> StartAsync(string? folder = null)
    {
        var server = new PostgresServer(folder ?? Directory.CreateTempSubdirectory("postgres-").FullName, folder is null);
        if (Environment.IsPrivilegedProcess)
        {
            await RunAsync("chown", User, server._folder).ConfigureAwait(false);
        }

        string[] create = [.. AsUser, $"{Programs15}/initdb", "-D", server.Data, "-U", User, "--auth=trust", "--no-sync", "--no-instructions", "-E", "UTF8", "--locale=C", "--wal-segsize=1"];
        await RunAsync(create[0], create[1..]).ConfigureAwait(false);
        await File.AppendAllTextAsync(
            Path.Combine(server.Data, "postgresql.conf"),
            """
            fsync = off
            shared_buffers = 16MB
            max_connections = 40
            min_wal_size = 2MB
            max_wal_size = 8MB
            """).ConfigureAwait(false);
        string rules = Path.Combine(server.Data, "pg_hba.conf");
        await File.WriteAllTextAsync(rules, $"host all {GuardedUser} 127.0.0.1/32 scram-sha-256\n{await File.ReadAllTextAsync(rules).ConfigureAwait(false)}").ConfigureAwait(false);
        await server.StartAgainAsync().ConfigureAwait(false);
        return server;
    }

    /// <summary>Starts it after it was stopped, and returns when it takes connections.</summary>
    public async Task StartAgainAsync()
    {
        _process?.Dispose();
        string[] serve = [.. AsUser, $"{Programs15}/postgres", "-D", Data, "-p", $"{_port}", "-k", _folder, "-c", "listen_addresses=127.0.0.1"];
        var start = new ProcessStartInfo(Programs.Find(serve[0]) ?? serve[0], serve[1..]) { RedirectStandardError = true, RedirectStandardOutput = true };
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, _) => { };
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
        await Eventually.Holds(
            async () => (await ProcessRunner.RunAsync($"{Programs15}/pg_isready", ["-h", "127.0.0.1", "-p", $"{_port}"], s_patience).ConfigureAwait(false)).ExitCode == 0,
            "PostgreSQL to take connections").ConfigureAwait(false);
    }

    /// <summary>Starts it if it has ended by itself, as where its disk was full.</summary>
    public Task RestartIfEndedAsync() => _process is { HasExited: true } ? StartAgainAsync() : Task.CompletedTask;

    /// <summary>Ends it at once, as a crash would: nothing is finished, nobody is waited for.</summary>
    public Task CrashAsync() => EndAsync(Quit);

    /// <summary>Stops it in order; what goes on in sessions is taken back.</summary>
    public Task StopAsync() => EndAsync(Interrupt);

    /// <summary>Makes it stand still: connections are taken by the system, and nobody answers.</summary>
    public void Freeze() => Everybody(Halt);

    /// <summary>Lets it go on.</summary>
    public void Thaw()
    {
        Everybody(Continue);

        // runuser stands still with what it runs.
        _ = Kill(_process!.Id, Continue);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            Thaw();
            await CrashAsync().ConfigureAwait(false);
        }

        _process?.Dispose();
        if (_ownsFolder)
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    private static string[] AsUser => Environment.IsPrivilegedProcess ? ["runuser", "-u", User, "--"] : [];

    private int Postmaster => int.Parse(File.ReadLines(Path.Combine(Data, "postmaster.pid")).First(), CultureInfo.InvariantCulture);

    private async Task EndAsync(int signal)
    {
        _ = Kill(Postmaster, signal);
        await Eventually.Ends(_process!.WaitForExitAsync(), "PostgreSQL to end").ConfigureAwait(false);
    }

    private void Everybody(int signal)
    {
        int postmaster = Postmaster;
        _ = Kill(postmaster, signal);
        string children = $"/proc/{postmaster}/task/{postmaster}/children";
        foreach (string child in File.ReadAllText(children).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            _ = Kill(int.Parse(child, CultureInfo.InvariantCulture), signal);
        }
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_patience).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed: {result.Output}{result.Error}");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}
