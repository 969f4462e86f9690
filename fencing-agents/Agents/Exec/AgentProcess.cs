using System.ComponentModel;
using System.Text;
using Cluster.Linux;

namespace Cluster.Fencing.Exec;

/// <summary>Runs an agent once: bounded in time and memory, and nothing of it stays.</summary>
internal static class AgentProcess
{
    // How long the pipes may stay open after the agent and all that could be found of it have ended.
    private static readonly TimeSpan PipeLimit = TimeSpan.FromMilliseconds(500);

    /// <summary>An agent's PATH.</summary>
    public static string SearchPath => ChildEnvironment.OfAgents.Variables.GetValueOrDefault(
        "PATH", "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin");

    /// <summary>
    /// Runs it to its end, or kills it and everything it started when the deadline has passed or it prints without end. What it left
    /// running when it ended is killed too.
    /// </summary>
    /// <exception cref="OperationCanceledException">Cancelled; the agent has been killed.</exception>
    public static async Task<AgentAnswer> RunAsync(AgentCommand command, TimeSpan deadline, CancellationToken cancellation)
    {
        var leftovers = new Leftovers();
        ChildProcess started;
        try
        {
            started = ChildProcess.StartIsolated(
                command.Executable, command.Arguments, [.. BaseEnvironment(), .. command.Environment, leftovers.Mark]);
        }
        catch (Win32Exception error)
        {
            return new AgentAnswer(null, "", error.Message) { NotStarted = true };
        }

        using var process = started;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        var output = new AgentOutput();
        var complaints = new AgentOutput();
        var flood = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = Task.WhenAll(
            output.ReadAsync(process.Output.BaseStream, () => flood.TrySetResult()),
            complaints.ReadAsync(process.Error.BaseStream, () => flood.TrySetResult()));
        int? code = null;
        try
        {
            await process.FeedAsync(Encoding.UTF8.GetBytes(command.Input), limit.Token).ConfigureAwait(false);
            var ending = process.WaitForExitAsync(limit.Token);
            if (await Task.WhenAny(ending, flood.Task).ConfigureAwait(false) == flood.Task)
            {
                process.Kill();
            }

            await ending.ConfigureAwait(false);
            code = flood.Task.IsCompleted ? null : process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            process.Kill();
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

    private static KeyValuePair<string, string>[] BaseEnvironment() =>
        [new("PATH", SearchPath), new("LC_ALL", "C.UTF-8"), .. ChildEnvironment.OfAgents.Variables];
}
