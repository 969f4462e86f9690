using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Cluster.Linux;

/// <summary>A started program with a pipe for each standard stream. Disposing of it does not stop the program.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal sealed class ChildProcess : IDisposable
{
    // setsid(1) becomes the program, with the same process id, as the leader of a new session and process group.
    private const string Launcher = "/usr/bin/setsid";

    private readonly Process _process;

    private ChildProcess(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        _process = Process.Start(start)!;
    }

    /// <summary>Whether <see cref="StartIsolated"/> can give a program its own session on this machine.</summary>
    public static bool CanStartSessions { get; } = File.Exists(Launcher);

    public int Id => _process.Id;

    public int ExitCode => _process.ExitCode;

    public StreamReader Output => _process.StandardOutput;

    public StreamReader Error => _process.StandardError;

    /// <summary>
    /// Starts a program in the root folder, with only these variables, and in its own session. One signal then reaches all that
    /// it starts, even if it forks faster than its children could be listed.
    /// </summary>
    /// <exception cref="Win32Exception">It can't be started.</exception>
    public static ChildProcess StartIsolated(
        string program, IEnumerable<string> arguments, IEnumerable<KeyValuePair<string, string>> environment)
    {
        ProcessStartInfo start = CanStartSessions ? new(Launcher, [program, .. arguments]) : new(program, arguments);
        start.WorkingDirectory = "/";
        start.Environment.Clear();
        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        return new ChildProcess(start);
    }

    /// <summary>Runs a trusted program in this process's environment until it has exited and its output has ended.</summary>
    /// <returns>Null if it was killed at the timeout, with its descendants if <paramref name="killTree"/> is set.</returns>
    /// <exception cref="Win32Exception">It can't be started.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled, and killed likewise.</exception>
    public static async Task<(int ExitCode, string Output, string Error)?> RunAsync(
        ProcessStartInfo start, string input, TimeSpan timeout, bool killTree, CancellationToken cancellation = default)
    {
        using var child = new ChildProcess(start);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        Task<string> output = child.Output.ReadToEndAsync(limit.Token);
        Task<string> error = child.Error.ReadToEndAsync(limit.Token);
        Task fed = child.FeedAsync(Encoding.UTF8.GetBytes(input), limit.Token);
        try
        {
            await Task.WhenAll(fed, output, error, child.WaitForExitAsync(limit.Token)).ConfigureAwait(false);
            return (child.ExitCode, await output.ConfigureAwait(false), await error.ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            child._process.Kill(killTree);
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Writes the input and closes it. If cancelled it stays open, so that a part is not taken for the whole.</summary>
    public async Task FeedAsync(ReadOnlyMemory<byte> input, CancellationToken cancellation)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(input, cancellation).ConfigureAwait(false);
            _process.StandardInput.Close();
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // It exited without reading everything; its exit code gives the reason.
        }
    }

    /// <summary>Waits for the program itself, not for descendants that hold its pipes open.</summary>
    public Task WaitForExitAsync(CancellationToken cancellation) => _process.WaitForExitAsync(cancellation);

    /// <summary>The same; false if it still runs at the timeout or the cancellation.</summary>
    public async Task<bool> ExitsWithinAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        await WaitForExitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _process.HasExited;
    }

    /// <summary>Kills its process group and its descendants, without waiting.</summary>
    public void Kill()
    {
        // Only until it has exited is the id surely its own. If the group does not exist yet, the second step covers that.
        if (CanStartSessions && !_process.HasExited)
        {
            _ = Libc.kill(-Id, Libc.SIGKILL);
        }

        try
        {
            _process.Kill(entireProcessTree: true);
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has exited by itself.
        }
    }

    /// <summary>Sends its process group SIGTERM, then SIGKILL, and waits until the program has exited.</summary>
    public async Task TerminateAsync(TimeSpan grace)
    {
        SignalGroup(Libc.SIGTERM);
        await ExitsWithinAsync(grace, CancellationToken.None).ConfigureAwait(false);

        // Also if the leader has exited: it may have left others behind, and the id is not reused while the group has a member.
        SignalGroup(Libc.SIGKILL);
        await WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public void Dispose() => _process.Dispose();

    private void SignalGroup(int signal)
    {
        if (Libc.kill(-Id, signal) != 0 && !_process.HasExited)
        {
            _ = Libc.kill(Id, signal); // It leads no group yet, or there is no launcher.
        }
    }
}
