using System.Diagnostics;
using Cluster.Threading;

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
        (await TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation).On(Lanes.Callers))!;

    /// <summary>As <see cref="AcquireAsync"/>; null if other holders keep all permits for too long.</summary>
    /// <param name="timeout">As for <see cref="BoundedWaits.TryLockAsync"/>.</param>
    /// <param name="cancellation">Gives the wait up.</param>
    /// <exception cref="LockSpaceUnavailableException">The lock space did not answer.</exception>
    public async ValueTask<HeldLock?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellation = default)
    {
        HeldLock? permit = null;
        await BoundedWaits.TryAsync(
            async answerTimeout => (permit = await TakeFreeAsync(answerTimeout, cancellation).On(Lanes.Callers)) is not null,
            async left => permit = await QueueAsync(left, cancellation).On(Lanes.Callers),
            timeout,
            triesFirst: true).On(Lanes.Callers);
        return permit;
    }

    // One permit after the other, and without the queue's lock: callers that come together must not make each other fail.
    private async ValueTask<HeldLock?> TakeFreeAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        if (await ProbeAsync(_queue, LockMode.PR).On(Lanes.Callers) is not { } noWaiter)
        {
            return null;
        }

        await noWaiter.UnlockAsync().On(Lanes.Callers);
        long first = Random.Shared.Next(Count);
        for (long next = first; next < first + Count; next++)
        {
            if (await ProbeAsync(Permit((int)(next % Count)), LockMode.EX).On(Lanes.Callers) is { } permit)
            {
                return permit;
            }
        }

        return null;

        async ValueTask<HeldLock?> ProbeAsync(string resource, LockMode mode)
        {
            try
            {
                LockRequestOptions options = BoundedWaits.Probe(Standalone.Options(), timeout);
                return await _space.LockAsync(resource, mode, options, cancellation).On(Lanes.Callers);
            }
            catch (LockNotAvailableException)
            {
                return null;
            }
        }
    }

    private async ValueTask<HeldLock> QueueAsync(TimeSpan? timeout, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        HeldLock turn = await LockAsync(_queue, timeout, turn: null, cancellation).On(Lanes.Callers);
        await using (turn.ConfigureAwait(false))
        {
            using CancellationTokenSource others = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            TimeSpan? left = BoundedWaits.Left(timeout, started);
            Task<HeldLock>[] asked =
                [.. Enumerable.Range(0, Count).Select(at => LockAsync(Permit(at), left, turn, others.Token))];

            // A drain waits for every lock that is held, and must not wait for one who only waits.
            using CancellationTokenRegistration drain =
                _space.LeaveRequested.UnsafeRegister(_ => _ = turn.UnlockAsync().AsTask(), null);
            Task<HeldLock> first = await Task.WhenAny(asked).On(Lanes.Callers);
            others.Cancel();
            await ((Task)Task.WhenAll(asked)).EndOn(Lanes.Callers);
            foreach (Task<HeldLock> spare in asked.Where(each => each != first && each.IsCompletedSuccessfully))
            {
                await spare.Result.UnlockAsync().On(Lanes.Callers);
            }

            if (!first.IsCompletedSuccessfully)
            {
                cancellation.ThrowIfCancellationRequested();
            }

            return await first.On(Lanes.Callers);
        }
    }

    private async Task<HeldLock> LockAsync(string resource, TimeSpan? timeout, HeldLock? turn, CancellationToken cancellation) =>
        await _space
            .LockAsync(resource, LockMode.EX, Standalone.Options() with { Timeout = timeout, Beside = turn }, cancellation)
            .On(Lanes.Callers);

    private string Permit(int index) => ResourceNames.For(_name, $"slot-{index}");
}
