using System.Diagnostics;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>
/// Requests that report "not in time" as a result. A timeout limits the wait for other holders: below a second, a lock that is
/// free is granted even if the answer takes longer. Such a request fails after 5 s if the lock space grants nothing, as while
/// it waits for a fence.
/// </summary>
public static class BoundedWaits
{
    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>As <see cref="ILockSpace.LockAsync"/>; null if the lock is not granted in time.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="resource">1 to 64 bytes of UTF-8.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="timeout">Zero: do not wait. <see cref="Timeout.InfiniteTimeSpan"/>: no limit.</param>
    /// <param name="options">All but its timeout applies.</param>
    /// <param name="cancellation">Gives the request up.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than 24 days.</exception>
    public static async ValueTask<HeldLock?> TryLockAsync(
        this ILockSpace space,
        string resource,
        LockMode mode,
        TimeSpan timeout,
        LockRequestOptions? options = null,
        CancellationToken cancellation = default)
    {
        HeldLock? held = null;
        await TryAsync(
            async terms => held = await space.LockAsync(resource, mode, terms, cancellation).ConfigureAwait(false),
            timeout,
            options ?? new()).ConfigureAwait(false);
        return held;
    }

    /// <summary>As <see cref="HeldLock.ConvertAsync"/>; false if the mode is not granted in time, and the old one held.</summary>
    /// <param name="held">The lock.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="timeout">Zero: do not wait. <see cref="Timeout.InfiniteTimeSpan"/>: no limit.</param>
    /// <param name="cancellation">Gives the conversion up.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than 24 days.</exception>
    public static ValueTask<bool> TryConvertAsync(
        this HeldLock held, LockMode mode, TimeSpan timeout, CancellationToken cancellation = default) =>
        TryAsync(terms => held.ConvertAsync(mode, terms, cancellation), timeout, new());

    internal static void Check(TimeSpan timeout)
    {
        if (timeout != Timeout.InfiniteTimeSpan && (timeout < TimeSpan.Zero || timeout.TotalMilliseconds > int.MaxValue))
        {
            throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "a timeout is 0 to 24 days, or InfiniteTimeSpan");
        }
    }

    /// <summary>The options for a request that does not queue, within a wait of <paramref name="timeout"/>.</summary>
    internal static LockRequestOptions Probe(LockRequestOptions options, TimeSpan timeout) => options with
    {
        Flags = options.Flags | LockFlags.NoQueue,
        Timeout = timeout >= s_short && timeout < s_answerTimeout ? timeout : s_answerTimeout,
    };

    /// <summary>What is left of a timeout; zero if nothing is.</summary>
    internal static TimeSpan Left(TimeSpan timeout, long started) => timeout == Timeout.InfiniteTimeSpan
        ? timeout
        : TimeSpan.FromTicks(Math.Max(0, (timeout - Stopwatch.GetElapsedTime(started)).Ticks));

    private static async ValueTask<bool> TryAsync(
        Func<LockRequestOptions, ValueTask> ask, TimeSpan timeout, LockRequestOptions options)
    {
        Check(timeout);
        long started = Stopwatch.GetTimestamp();
        bool isEndless = timeout == Timeout.InfiniteTimeSpan;
        if (!isEndless && timeout < s_short)
        {
            if (await IsGrantedAsync(ask, Probe(options, timeout)).ConfigureAwait(false))
            {
                return true;
            }

            timeout = Left(timeout, started);
        }

        return timeout != TimeSpan.Zero
            && await IsGrantedAsync(ask, options with { Timeout = isEndless ? null : timeout }).ConfigureAwait(false);
    }

    private static async ValueTask<bool> IsGrantedAsync(Func<LockRequestOptions, ValueTask> ask, LockRequestOptions options)
    {
        try
        {
            await ask(options).ConfigureAwait(false);
            return true;
        }
        catch (LockTimeoutException)
        {
            return false;
        }
        catch (LockNotAvailableException) when ((options.Flags & LockFlags.NoQueue) != 0)
        {
            return false;
        }
    }
}
