namespace Cluster.Runtime.Processes;

/// <summary>
/// Tells a .NET program whose thread pool is blocked from one whose lock manager hangs. Up to release 0.9.0 the libraries report
/// from the application's pool, so both are silent. They read the daemon's messages on a thread of their own, and answer
/// questions on the pool. So the pool is full if that thread wakes up for a question and no answer follows. A stopped process
/// does not wake up, and one with a free pool answers. Later libraries say in their hello that they need no such check.
/// </summary>
internal sealed class FullPoolCheck
{
    /// <summary>The name that every release gives the reading thread.</summary>
    public const string ReaderThread = "cluster client";

    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(2);

    private Task<bool>? _answered;
    private long? _wakeUps;

    /// <summary>Judges the question of the former call, a second ago, and asks the next.</summary>
    /// <param name="wakeUps">Of the reading thread so far; null if there is none.</param>
    /// <param name="ask">Returns whether the process has answered before the token was signalled.</param>
    public bool IsFull(long? wakeUps, Func<CancellationToken, Task<bool>> ask)
    {
        bool isFull = wakeUps > _wakeUps && _answered is not { IsCompletedSuccessfully: true, Result: true };
        _wakeUps = wakeUps;
        _answered = wakeUps is null ? null : AskAsync(ask);
        return isFull;
    }

    private static async Task<bool> AskAsync(Func<CancellationToken, Task<bool>> ask)
    {
        using CancellationTokenSource timeout = new(s_answerTimeout);
        return await ask(timeout.Token).ConfigureAwait(false);
    }
}
