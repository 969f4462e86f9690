using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Cluster.Fencing.Exec;

/// <summary>Runs an agent once: bounded in time and memory, and nothing of it stays.</summary>
internal static class AgentProcess
{
    // How long the pipes may stay open after the agent and all that could be found of it have ended.
    private static readonly TimeSpan PipeLimit = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Runs it to its end, or kills it and everything it started when the deadline has passed or it prints without end. What it left
    /// running when it ended is killed too.
    /// </summary>
    /// <exception cref="OperationCanceledException">Cancelled; the agent has been killed.</exception>
    public static async Task<AgentAnswer> RunAsync(AgentCommand command, TimeSpan deadline, CancellationToken cancellation)
    {
        var leftovers = new Leftovers();
        using var process = new Process { StartInfo = StartInfo(command, leftovers.Mark) };
        try
        {
            process.Start();
        }
        catch (Win32Exception error)
        {
            return new AgentAnswer(null, "", error.Message) { NotStarted = true };
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        var output = new AgentOutput();
        var complaints = new AgentOutput();
        var flood = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = Task.WhenAll(
            output.ReadAsync(process.StandardOutput.BaseStream, () => flood.TrySetResult()),
            complaints.ReadAsync(process.StandardError.BaseStream, () => flood.TrySetResult()));
        int? code = null;
        try
        {
            await WriteAsync(process, command.Input, limit.Token).ConfigureAwait(false);
            var ending = process.WaitForExitAsync(limit.Token);
            if (await Task.WhenAny(ending, flood.Task).ConfigureAwait(false) == flood.Task)
            {
                ProcessGroup.Kill(process);
            }

            await ending.ConfigureAwait(false);
            code = flood.Task.IsCompleted ? null : process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            ProcessGroup.Kill(process);
        }

        var left = await leftovers.KillAsync(process.Id).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        await reading.WaitAsync(PipeLimit, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new AgentAnswer(code, output.Text, complaints.Text)
        {
            Flooded = flood.Task.IsCompleted,
            OutputCut = output.Cut,
            Leftovers = code is null ? 0 : left,
        };
    }

    private static ProcessStartInfo StartInfo(AgentCommand command, KeyValuePair<string, string> mark)
    {
        var info = ProcessGroup.Launcher is { } launcher
            ? new ProcessStartInfo(launcher, [command.Executable, .. command.Arguments])
            : new ProcessStartInfo(command.Executable, command.Arguments);
        info.RedirectStandardInput = true;
        info.RedirectStandardOutput = true;
        info.RedirectStandardError = true;
        info.WorkingDirectory = "/";

        // This service's environment may hold secrets (env: references), which are no business of the agent's.
        var timeZone = Environment.GetEnvironmentVariable("TZ");
        info.Environment.Clear();
        info.Environment["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin";
        info.Environment["LC_ALL"] = "C.UTF-8";
        if (timeZone is not null)
        {
            info.Environment["TZ"] = timeZone;
        }

        foreach (var (name, value) in command.Environment)
        {
            info.Environment[name] = value;
        }

        info.Environment[mark.Key] = mark.Value;
        return info;
    }

    private static async Task WriteAsync(Process process, string input, CancellationToken cancellation)
    {
        try
        {
            await process.StandardInput.BaseStream.WriteAsync(Encoding.UTF8.GetBytes(input), cancellation).ConfigureAwait(false);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It ended without reading everything; its exit code tells why.
        }
    }
}
