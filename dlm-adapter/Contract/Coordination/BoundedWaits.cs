using System.Diagnostics;
using Cluster.Threading;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>
/// Requests that report another holder as a result, and an outage as <see cref="LockSpaceUnavailableException"/>. A timeout
/// limits the wait for other holders. Only a refusal shows that there is one, so a wait ends with a try, whose answer may take
/// 2 s more. Below a second the try comes first, and its answer may take 5 s.
/// </summary>
public static class BoundedWaits
{
    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_lastAnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>As <see cref="ILockSpace.LockAsync"/>; null if another holder keeps the lock for too long.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="resource">1 to 64 bytes of UTF-8.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="timeout">Zero: do not wait. <see cref="Timeout.InfiniteTimeSpan"/>: no limit.</param>
    /// <param name="options">All but its timeout applies.</param>
    /// <param name="cancellation">Gives the request up.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than 24 days.</exception>
    /// <exception cref="LockSpaceUnavailableException">The lock space did not answer.</exception>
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
            async terms => held = await space.LockAsync(resource, mode, terms, cancellation).On(Lanes.Callers),
            timeout,
            options ?? new()).On(Lanes.Callers);
        return held;
    }

    /// <summary>As <see cref="HeldLock.ConvertAsync"/>; false if the mode is not granted in time, and the old one held.</summary>
    /// <param name="held">The lock.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="timeout">Zero: do not wait. <see cref="Timeout.InfiniteTimeSpan"/>: no limit.</param>
    /// <param name="cancellation">Gives the conversion up.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than 24 days.</exception>
    /// <exception cref="LockSpaceUnavailableException">The lock space did not answer.</exception>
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

    /// <summary>Gets something within a timeout, by the rule of this class.</summary>
    /// <param name="tryNow">Asks without queueing, and waits at most so long for the answer. False: refused.</param>
    /// <param name="wait">Queues for at most so long, or without end.</param>
    /// <param name="timeout">As for <see cref="TryLockAsync"/>.</param>
    /// <param name="triesFirst">Begins with a try, however long the timeout is.</param>
    internal static async ValueTask<bool> TryAsync(
        Func<TimeSpan, ValueTask<bool>> tryNow, Func<TimeSpan?, ValueTask> wait, TimeSpan timeout, bool triesFirst)
    {
        Check(timeout);
        TimeSpan? left = timeout == Timeout.InfiniteTimeSpan ? null : timeout;
        if (triesFirst || left < s_short)
        {
            long started = Stopwatch.GetTimestamp();
            try
            {
                if (await tryNow(left >= s_short && left < s_answerTimeout ? timeout : s_answerTimeout).On(Lanes.Callers))
                {
                    return true;
                }
            }
            catch (LockTimeoutException e)
            {
                if (left <= s_answerTimeout)
                {
                    throw Outage(e);
                }
            }
            catch (Exception e) when (e is not (LockException or OperationCanceledException) && !(left < s_short))
            {
                // A try does not wait for a lockd that is away. The wait does, or meets the same fault.
                left -= Stopwatch.GetElapsedTime(started);
                if (left <= TimeSpan.Zero)
                {
                    throw;
                }

                return await WaitThenTryAsync(tryNow, wait, timeout, left).On(Lanes.Callers);
            }

            left -= Stopwatch.GetElapsedTime(started);
            if (left <= TimeSpan.Zero)
            {
                return false;
            }
        }

        return await WaitThenTryAsync(tryNow, wait, timeout, left).On(Lanes.Callers);
    }

    private static async ValueTask<bool> WaitThenTryAsync(
        Func<TimeSpan, ValueTask<bool>> tryNow, Func<TimeSpan?, ValueTask> wait, TimeSpan timeout, TimeSpan? left)
    {
        try
        {
            await wait(left).On(Lanes.Callers);
            return true;
        }
        catch (LockTimeoutException)
        {
            if (timeout < s_short)
            {
                return false; // The first try was refused only a moment ago.
            }
        }

        try
        {
            return await tryNow(s_lastAnswerTimeout).On(Lanes.Callers);
        }
        catch (LockTimeoutException e)
        {
            throw Outage(e);
        }
    }

    /// <summary>The options for a request that does not queue.</summary>
    internal static LockRequestOptions Probe(LockRequestOptions options, TimeSpan answerTimeout) =>
        options with { Flags = options.Flags | LockFlags.NoQueue, Timeout = answerTimeout };

    /// <summary>What is left of a timeout, as <see cref="LockRequestOptions.Timeout"/> takes it: at least a tick.</summary>
    internal static TimeSpan? Left(TimeSpan? timeout, long started) =>
        timeout is { } span ? TimeSpan.FromTicks(Math.Max(1, (span - Stopwatch.GetElapsedTime(started)).Ticks)) : null;

    private static async ValueTask<bool> TryAsync(
        Func<LockRequestOptions, ValueTask> ask, TimeSpan timeout, LockRequestOptions options)
    {
        try
        {
            return await TryAsync(TryNowAsync, left => ask(options with { Timeout = left }), timeout, triesFirst: false)
                .On(Lanes.Callers);
        }
        catch (LockNotAvailableException) when ((options.Flags & LockFlags.NoQueue) != 0)
        {
            return false;
        }

        async ValueTask<bool> TryNowAsync(TimeSpan answerTimeout)
        {
            try
            {
                await ask(Probe(options, answerTimeout)).On(Lanes.Callers);
                return true;
            }
            catch (LockNotAvailableException)
            {
                return false;
            }
        }
    }

    private static LockSpaceUnavailableException Outage(LockTimeoutException unanswered) => new(
        $"{unanswered.Message}: the lock space does not answer, so the lock may have no other holder; see 'clusterctl status'",
        unanswered);
}
