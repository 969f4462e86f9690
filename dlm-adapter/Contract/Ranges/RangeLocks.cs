using System.Runtime.ExceptionServices;
using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>Operations on ranges, for either lock manager. To lock one, set <see cref="LockRequestOptions.Range"/>.</summary>
public static class RangeLocks
{
    /// <summary>
    /// Lock-ahead: takes those of the ranges that are free, exactly as given and all at the same time. It waits for no release,
    /// and sends none a blocking notice. Writers of interleaved blocks use it to keep out of each other's way.
    /// </summary>
    /// <param name="space">The lock space.</param>
    /// <param name="resource">What the ranges are part of.</param>
    /// <param name="mode">The mode of each lock.</param>
    /// <param name="ranges">What the caller expects to need.</param>
    /// <param name="options">As for <see cref="ILockSpace.LockAsync"/>; its range and growth are ignored.</param>
    /// <param name="cancellation">Gives up all requests.</param>
    /// <returns>The locks granted, in the order of their ranges; the caller disposes them.</returns>
    /// <remarks>Throws as <see cref="ILockSpace.LockAsync"/> does, but not for a conflict. Nothing is held then.</remarks>
    public static async Task<IReadOnlyList<HeldLock>> LockAheadAsync(
        this ILockSpace space,
        string resource,
        LockMode mode,
        IEnumerable<LockRange> ranges,
        LockRequestOptions? options = null,
        CancellationToken cancellation = default)
    {
        options ??= LockRequestOptions.NoQueue;
        options = options with { Flags = (options.Flags | LockFlags.NoQueue) & ~LockFlags.NoQueueBast, Grow = false };
        LockRange[] wanted = [.. ranges];
        return await TakeAllAsync(wanted.Select(TryTakeAsync)).On(Lanes.Callers);

        async Task<HeldLock?> TryTakeAsync(LockRange range) =>
            await space.TryLockAsync(resource, mode, options with { Range = range }, cancellation).On(Lanes.Callers);
    }

    /// <summary>
    /// Asks the resource's master for a held lock that excludes a mode in a range; the caller's own locks count too. Waiting
    /// requests do not, and no holder is notified.
    /// </summary>
    /// <returns>One such lock; null when there is none. The answer may be out of date as soon as it is given.</returns>
    /// <remarks>Throws as <see cref="ILockSpace.LockAsync"/> does.</remarks>
    public static Task<LockConflict?> FindConflictAsync(
        this ILockSpace space, string resource, LockMode mode, LockRange range, CancellationToken cancellation = default) =>
        space.FindConflictAsync(resource, mode, range, family: 0, cancellation);

    internal static async Task<LockConflict?> FindConflictAsync(
        this ILockSpace space, string resource, LockMode mode, LockRange range, ulong family, CancellationToken cancellation)
    {
        ManagedLock.Check(mode);
        LockRequestOptions options = new() { Range = range, Family = family, Tests = mode, Flags = LockFlags.Expedite };
        HeldLock asked = await space.LockAsync(resource, LockMode.NL, options, cancellation).On(Lanes.Callers);
        RangeTerms? answer = asked.RangeTerms;
        await asked.UnlockAsync().On(Lanes.Callers);
        return answer is not null ? answer.Conflict : throw new NotSupportedException(
            $"cannot test a range of '{resource}': {space.GetType().Name} does not pass on ranges; use the lock space itself");
    }

    /// <summary>Null when the request, which has <see cref="LockFlags.NoQueue"/>, would have to wait.</summary>
    internal static async ValueTask<HeldLock?> TryLockAsync(
        this ILockSpace space, string resource, LockMode mode, LockRequestOptions options, CancellationToken cancellation)
    {
        try
        {
            return await space.LockAsync(resource, mode, options, cancellation).On(Lanes.Callers);
        }
        catch (LockNotAvailableException)
        {
            return null;
        }
    }

    /// <summary>Starts all requests, then waits for all. If one fails, the others' locks are released.</summary>
    internal static async Task<List<HeldLock>> TakeAllAsync(IEnumerable<Task<HeldLock?>> requests)
    {
        List<HeldLock> taken = [];
        ExceptionDispatchInfo? failure = null;
        foreach (Task<HeldLock?> request in requests.ToArray())
        {
            try
            {
                if (await request.On(Lanes.Callers) is { } held)
                {
                    taken.Add(held);
                }
            }
            catch (Exception e)
            {
                failure ??= ExceptionDispatchInfo.Capture(e);
            }
        }

        if (failure is not null)
        {
            await ReleaseAllAsync(taken).On(Lanes.Callers);
            failure.Throw();
        }

        return taken;
    }

    internal static async Task ReleaseAllAsync(IEnumerable<HeldLock> locks)
    {
        foreach (HeldLock held in locks)
        {
            await held.UnlockAsync().On(Lanes.Callers);
        }
    }
}
