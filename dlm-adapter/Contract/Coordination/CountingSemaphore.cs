using System.Diagnostics;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>
/// At most <see cref="Count"/> holders at a time in the cluster. A permit is an EX lock on one of that many resources, so it is
/// lost, fenced and recovered as any lock is. Waiters are served in the order in which they queue, and no newcomer overtakes
/// them. All users of a name must give the same count; otherwise the greatest one applies.
/// </summary>
/// <remarks>
/// Waiters queue for one further lock, and only its holder waits for permits: for all at once. So a wait costs a request for
/// each permit, and a first waiter that is paused holds up the others until it continues or ends.
/// </remarks>
public sealed class CountingSemaphore
{
    private readonly ILockSpace _space;
    private readonly string _name;
    private readonly string _queue;

    /// <summary>Names a semaphore; nothing is requested yet.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="name">Of any length.</param>
    /// <param name="count">The number of permits; at least 1.</param>
    public CountingSemaphore(ILockSpace space, string name, int count)
    {
        ArgumentNullException.ThrowIfNull(space);
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        _space = space;
        _name = name;
        _queue = ResourceNames.For(name, "queue");
        Count = count;
    }

    /// <summary>The number of permits.</summary>
    public int Count { get; }

    /// <summary>Waits for a permit; dispose it to give it back. Its token grows among the holders of the same resource.</summary>
    /// <remarks>The exceptions are those of <see cref="ILockSpace.LockAsync"/>.</remarks>
    public async ValueTask<HeldLock> AcquireAsync(CancellationToken cancellation = default) =>
        await TakeFreeAsync(Timeout.InfiniteTimeSpan, cancellation).ConfigureAwait(false)
        ?? await QueueAsync(cancellation).ConfigureAwait(false);

    /// <summary>As <see cref="AcquireAsync"/>; null if there is no permit in time.</summary>
    /// <param name="timeout">As for <see cref="BoundedWaits.TryLockAsync"/>.</param>
    /// <param name="cancellation">Gives the wait up.</param>
    public async ValueTask<HeldLock?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellation = default)
    {
        BoundedWaits.Check(timeout);
        long started = Stopwatch.GetTimestamp();
        HeldLock? free = await TakeFreeAsync(timeout, cancellation).ConfigureAwait(false);
        TimeSpan left = BoundedWaits.Left(timeout, started);
        if (free is not null || left == TimeSpan.Zero)
        {
            return free;
        }

        using CancellationTokenSource wait = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        wait.CancelAfter(left);
        try
        {
            return await QueueAsync(wait.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    // One permit after the other, and without the queue's lock: callers that come together must not make each other fail.
    private async ValueTask<HeldLock?> TakeFreeAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            if (await ProbeAsync(_queue, LockMode.PR).ConfigureAwait(false) is not { } noWaiter)
            {
                return null;
            }

            await noWaiter.UnlockAsync().ConfigureAwait(false);
            long first = Random.Shared.Next(Count);
            for (long next = first; next < first + Count; next++)
            {
                if (await ProbeAsync(Permit((int)(next % Count)), LockMode.EX).ConfigureAwait(false) is { } permit)
                {
                    return permit;
                }
            }

            return null;
        }
        catch (LockTimeoutException)
        {
            return null;
        }

        async ValueTask<HeldLock?> ProbeAsync(string resource, LockMode mode)
        {
            try
            {
                LockRequestOptions options = BoundedWaits.Probe(Standalone.Options(), timeout);
                return await _space.LockAsync(resource, mode, options, cancellation).ConfigureAwait(false);
            }
            catch (LockNotAvailableException)
            {
                return null;
            }
        }
    }

    private async ValueTask<HeldLock> QueueAsync(CancellationToken cancellation)
    {
        HeldLock turn = await LockAsync(_queue, cancellation).ConfigureAwait(false);
        await using (turn.ConfigureAwait(false))
        {
            using CancellationTokenSource others = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            Task<HeldLock>[] asked = [.. Enumerable.Range(0, Count).Select(index => LockAsync(Permit(index), others.Token))];
            Task<HeldLock> first = await Task.WhenAny(asked).ConfigureAwait(false);
            await others.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(asked)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (Task<HeldLock> spare in asked.Where(each => each != first && each.IsCompletedSuccessfully))
            {
                await spare.Result.UnlockAsync().ConfigureAwait(false);
            }

            return await first.ConfigureAwait(false);
        }
    }

    private async Task<HeldLock> LockAsync(string resource, CancellationToken cancellation) =>
        await _space.LockAsync(resource, LockMode.EX, Standalone.Options(), cancellation).ConfigureAwait(false);

    private string Permit(int index) => ResourceNames.For(_name, $"slot-{index}");
}
