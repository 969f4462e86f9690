using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>A script that runs in a guest. Its output goes to files on the host, and so survives the guest.</summary>
public sealed class GuestJob
{
    /// <summary>The exit code of a job whose guest went off.</summary>
    public const int PowerLost = -1;

    private readonly TaskCompletionSource<ProcessResult> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _files;
    private readonly string _description;
    private readonly Action<string> _signal;

    internal GuestJob(string guest, string files, string script, Action<string> signal)
    {
        (_files, _signal, _description) = (files, signal, $"{guest}: '{script.Trim()}'");
        File.WriteAllText($"{files}.sh", script + "\n");
    }

    /// <summary>Ends with the script, or with the guest's power; never fails.</summary>
    public Task<ProcessResult> Completion => _end.Task;

    /// <summary>The host's <see cref="Stopwatch"/> timestamp at which the end was reported.</summary>
    public long EndedAt { get; private set; }

    /// <summary>The standard output so far.</summary>
    public string Output => Read("out");

    /// <summary>Sends a signal, named as for kill(1), to the script's process group.</summary>
    public void Signal(string signal = "TERM") => _signal(signal);

    /// <summary>Waits until the standard output contains <paramref name="text"/>.</summary>
    /// <exception cref="InvalidOperationException">The script ended without it.</exception>
    /// <exception cref="TimeoutException">The limit passed; by default <see cref="Guest.DefaultLimit"/>.</exception>
    public async Task WaitForOutputAsync(string text, CancellationToken cancellation, TimeSpan? limit = null)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            bool hasEnded = Completion.IsCompleted;
            if (Output.Contains(text, StringComparison.Ordinal))
            {
                return;
            }

            if (hasEnded)
            {
                throw new InvalidOperationException(Describe($"ended without printing '{text}'"));
            }

            if (Stopwatch.GetElapsedTime(start) > (limit ?? Guest.DefaultLimit))
            {
                throw new TimeoutException(Describe($"did not print '{text}' in time"));
            }

            await Task.Delay(5, cancellation).ConfigureAwait(false);
        }
    }

    internal async Task<ProcessResult> WaitAsync(TimeSpan limit, CancellationToken cancellation)
    {
        try
        {
            ProcessResult result = await Completion.WaitAsync(limit, cancellation).ConfigureAwait(false);
            return result.ExitCode == PowerLost ? throw new InvalidOperationException(Describe("lost its power")) : result;
        }
        catch (TimeoutException)
        {
            throw new TimeoutException(Describe($"did not end within {limit.TotalSeconds} s"));
        }
    }

    internal async Task<string> SucceedAsync(TimeSpan limit, CancellationToken cancellation)
    {
        ProcessResult result = await WaitAsync(limit, cancellation).ConfigureAwait(false);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException(Describe($"exited with {result.ExitCode}"));
    }

    internal void End(int exitCode)
    {
        EndedAt = Stopwatch.GetTimestamp();
        _end.TrySetResult(new ProcessResult(exitCode, Output, Read("err")));
    }

    private string Describe(string outcome) => $"{_description} {outcome}\n{Output}{Read("err")}".TrimEnd();

    private string Read(string extension)
    {
        try
        {
            return File.Exists($"{_files}.{extension}") ? File.ReadAllText($"{_files}.{extension}") : "";
        }
        catch (IOException)
        {
            // The cluster's folder is being removed.
            return "";
        }
    }
}
