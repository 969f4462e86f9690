using System.ComponentModel;
using Cluster.Linux;

namespace Cluster.Api.Server.Hooks;

/// <summary>How one run of a hook ended.</summary>
internal enum HookEnd
{
    /// <summary>Exit code 0.</summary>
    Ok,

    /// <summary>Another exit code, or a signal.</summary>
    Failed,

    /// <summary>It took too long and was ended.</summary>
    TimedOut,

    /// <summary>It could not be started.</summary>
    NotStarted,

    /// <summary>The daemon stops: it was ended, and is run again when the daemon is back.</summary>
    Interrupted,
}

/// <summary>One run of one hook: a process in a session and process group of its own, so that all that it starts can be ended with it.</summary>
internal static class HookRun
{
    /// <summary>How long output is still read when the hook has ended and something that it left behind holds the pipes open.</summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(1);

    /// <summary>Runs it to its end.</summary>
    /// <param name="path">The executable.</param>
    /// <param name="input">What it reads from standard input.</param>
    /// <param name="environment">All that its environment holds.</param>
    /// <param name="output">Where its output goes; bounded by itself.</param>
    /// <param name="options">Time-outs.</param>
    /// <param name="stopping">Ends it early.</param>
    /// <returns>The end, and the exit code or what was wrong, in words.</returns>
    public static async Task<(HookEnd End, string Detail)> RunAsync(
        string path,
        ReadOnlyMemory<byte> input,
        IReadOnlyDictionary<string, string> environment,
        HookOutput output,
        HookOptions options,
        CancellationToken stopping)
    {
        ChildProcess started;
        try
        {
            started = ChildProcess.StartIsolated(path, [], environment);
        }
        catch (Exception error) when (error is Win32Exception or IOException or InvalidOperationException)
        {
            return (HookEnd.NotStarted, error.Message);
        }

        using ChildProcess process = started;
        Task told = Task.WhenAll(
            process.FeedAsync(input, CancellationToken.None), output.ReadAsync(process.Output), output.ReadAsync(process.Error));
        bool ended = await process.ExitsWithinAsync(options.Timeout, stopping).ConfigureAwait(false);
        if (!ended)
        {
            await process.TerminateAsync(options.Grace).ConfigureAwait(false);
        }

        await Task.WhenAny(told, Task.Delay(OutputGrace, CancellationToken.None)).ConfigureAwait(false);
        output.Close();
        return ended
            ? (process.ExitCode == 0 ? HookEnd.Ok : HookEnd.Failed, $"exit code {process.ExitCode}")
            : stopping.IsCancellationRequested
                ? (HookEnd.Interrupted, "the daemon is stopping")
                : (HookEnd.TimedOut, $"it took longer than {options.Timeout.TotalSeconds} s");
    }
}
