namespace Cluster.Transport;

/// <summary>
/// Slows the attempts to reach one peer that many others have lost too. A thousand nodes that each dial a dead voter ten times a
/// second would flood their network, because a switch sends packets for an unknown address to all ports. Thread-safe.
/// </summary>
/// <param name="applies">Whether the cluster is that large now.</param>
public sealed class DialRestraint(Func<bool> applies)
{
    private const long LiftedForMs = 500;
    private const long QuietMs = 2000;
    private const int PausePerFailureMs = 1000;
    private const int LongestPauseMs = 5000;

    private long _liftedUntilMs;
    private long _quietFromMs;
    private TaskCompletionSource? _lifted;

    internal bool Applies => applies();

    internal bool Holds => Environment.TickCount64 >= Volatile.Read(ref _liftedUntilMs) && Applies;

    /// <summary>Dials at the full pace for a moment: the peer was heard, or this node is one of few that look for it.</summary>
    public void Lift()
    {
        Interlocked.Exchange(ref _liftedUntilMs, Environment.TickCount64 + LiftedForMs);
        if (Volatile.Read(ref _lifted) is not null)
        {
            Interlocked.Exchange(ref _lifted, null)?.TrySetResult();
        }
    }

    /// <summary>A message is about to be sent. The first after a quiet time lifts the restraint; repetitions do not.</summary>
    public void NoteMessage()
    {
        long nowMs = Environment.TickCount64;
        if (nowMs >= Interlocked.Exchange(ref _quietFromMs, nowMs + QuietMs))
        {
            Lift();
        }
    }

    /// <summary>Waits longer with each failed attempt, or until the restraint is lifted. Never throws.</summary>
    internal Task PauseAsync(int failedAttempts, CancellationToken end)
    {
        TaskCompletionSource made = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task lifted = (Interlocked.CompareExchange(ref _lifted, made, null) ?? made).Task;

        // A member that probes the peer for the leader must soon notice its return.
        bool isQuiet = Environment.TickCount64 >= Volatile.Read(ref _quietFromMs);
        int longestMs = Math.Min(failedAttempts * PausePerFailureMs, isQuiet ? LongestPauseMs : PausePerFailureMs);
        return Holds ? Task.WhenAny(lifted, Task.Delay(Random.Shared.Next(longestMs / 2, longestMs), end)) : Task.CompletedTask;
    }
}
