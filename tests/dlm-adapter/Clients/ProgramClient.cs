using System.Diagnostics;
using System.Globalization;
using Cluster.Tests.DevCluster;

namespace Cluster.Locks.Clients.Tests;

/// <summary>Takes each lock in a Python program or in <c>clusterctl lock</c>, which holds it until its input ends.</summary>
internal sealed class ProgramClient(string socket, bool isPython) : IOtherClient
{
    private const string Holds = "holds ";

    private const string PythonProgram = """
        import os, sys, clusterd
        socket, name, timeout = sys.argv[1:]
        try:
            with clusterd.Locks("s", socket=socket).lock(name, timeout=float(timeout), on_lost=print):
                print("holds", os.getpid())
                sys.stdin.read()
        except clusterd.ClusterError as error:
            print(type(error).__name__)
        """;

    private readonly List<Process> _started = [];

    public async Task<Situation.Handle?> TryAsync(string name, TimeSpan timeout, CancellationToken cancellation)
    {
        Process program = Start(name, timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture));
        string? line;
        using (cancellation.Register(program.Kill))
        {
            line = await Eventually.Ends(program.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask(), "an outcome");
        }

        if (line?.StartsWith(Holds, StringComparison.Ordinal) == true)
        {
            Holder holder = new(program);
            return new(holder, holder.Lost) { Process = int.Parse(line[Holds.Length..], CultureInfo.InvariantCulture) };
        }

        await Eventually.Ends(program.WaitForExitAsync(CancellationToken.None), "the program's end");
        cancellation.ThrowIfCancellationRequested();
        string word = line ?? $"exit code {program.ExitCode}";
        return word == (isPython ? "LockBusyError" : "exit code 1") ? null : throw new IOtherClient.FailedException(word);
    }

    public ValueTask DisposeAsync()
    {
        foreach (Process program in _started)
        {
            program.Kill(entireProcessTree: true);
            program.Dispose();
        }

        return default;
    }

    private Process Start(string name, string seconds)
    {
        string[] command = ["sh", "-c", "echo holds $PPID; read -r _"];
        ProcessStartInfo start = isPython
            ? new("python3", ["-Bu", "-X", "utf8", "-c", PythonProgram, socket, name, seconds])
            : new(ProgramPaths.Clusterctl, ["lock", name, "--socket", socket, "--space", "s", "-w", seconds, "--", .. command]);
        start.Environment["PYTHONPATH"] = $"{RepositoryLayout.Root}/api/Python";
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        _started.Add(Process.Start(start)!);
        return _started[^1];
    }

    // Python prints the reason for a loss, and the shell's output ends with its command.
    private sealed class Holder : IAsyncDisposable
    {
        private readonly CancellationTokenSource _lost = new();
        private readonly Process _program;
        private readonly Task _watching;

        public Holder(Process program)
        {
            _program = program;
            _watching = WatchAsync();
        }

        public CancellationToken Lost => _lost.Token;

        public async ValueTask DisposeAsync()
        {
            _program.StandardInput.Close();
            await Eventually.Ends(Task.WhenAll(_watching, _program.WaitForExitAsync()), "the holder's end");
            _lost.Dispose();
        }

        private async Task WatchAsync()
        {
            await _program.StandardOutput.ReadLineAsync();
            await _lost.CancelAsync();
        }
    }
}
