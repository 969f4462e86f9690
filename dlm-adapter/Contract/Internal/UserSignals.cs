using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>Signals on which users have registered code of their own.</summary>
internal static class UserSignals
{
    /// <summary>Signals at once; what users registered runs on another thread, so the caller may hold a lock.</summary>
    /// <param name="source">The signal.</param>
    /// <param name="isWatched">
    /// Whether there may be registrations. They then get a thread of their own: they stop a holder's work, and a token that
    /// is linked to this one, or a wait for it, must not depend on the thread pool.
    /// </param>
    public static void SignalUsers(this CancellationTokenSource source, bool isWatched)
    {
        if (isWatched && !source.IsCancellationRequested && Lanes.TryStartThread("cluster signal", () => Cancel(source)))
        {
            SpinWait.SpinUntil(() => source.IsCancellationRequested);
            return;
        }

        Task signalled = source.CancelAsync();
        _ = signalled.ContinueWith(
            static t => _ = t.Exception, // Thrown by users' registrations; not ours to handle, but observed.
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private static void Cancel(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
        }
        catch (AggregateException)
        {
            // Thrown by users' registrations, all of which have run.
        }
    }
}
