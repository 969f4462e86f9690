using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Threading;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>
/// One leader at a time among the candidates of a name, in the order in which they campaigned. The leader holds an EX lock, so
/// the next one is elected only when it has resigned or is proven stopped (S3).
/// </summary>
/// <remarks>
/// Observers hold a lock that a leader requests without queueing. That sends them a blocking notice, and a slow observer delays
/// no election. A leader that fails sends none, so they also read once a second.
/// </remarks>
public sealed class Election
{
    /// <summary>The longest value of a candidate, in bytes of UTF-8.</summary>
    public const int MaxValueBytes = 1024;

    private static readonly TimeSpan s_readInterval = TimeSpan.FromSeconds(1);
    private static readonly UTF8Encoding s_strictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ILockSpace _space;
    private readonly LeaderRecord _record;
    private readonly string _office;
    private readonly string _observers;

    /// <summary>Names an election; nothing is requested yet.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="name">Of any length.</param>
    public Election(ILockSpace space, string name)
    {
        ArgumentNullException.ThrowIfNull(space);
        _space = space;
        _record = new LeaderRecord(space, name);
        _office = ResourceNames.For(name, "leader");
        _observers = ResourceNames.For(name, "observers");
    }

    /// <summary>Waits until this candidate leads and others can read its value.</summary>
    /// <param name="value">What others learn of the leader, such as its address.</param>
    /// <param name="cancellation">Withdraws the candidate.</param>
    /// <exception cref="ArgumentException">The value has more than <see cref="MaxValueBytes"/>, or a lone surrogate.</exception>
    /// <remarks>The other exceptions are those of <see cref="ILockSpace.LockAsync"/>.</remarks>
    public async ValueTask<Leadership> CampaignAsync(string value, CancellationToken cancellation = default)
    {
        byte[] bytes = s_strictUtf8.GetBytes(value);
        if (bytes.Length > MaxValueBytes)
        {
            throw new ArgumentException($"the value has {bytes.Length} bytes; shorten it to {MaxValueBytes}", nameof(value));
        }

        HeldLock office = await _space.LockAsync(_office, LockMode.EX, Standalone.Options(), cancellation).On(Lanes.Callers);
        Stack<HeldLock> held = new([office]);
        try
        {
            await _record.WriteAsync(office.Token, bytes, held, cancellation).On(Lanes.Callers);
        }
        catch
        {
            await ResignAsync(held).On(Lanes.Callers);
            throw;
        }

        await NotifyAsync().On(Lanes.Callers);
        return new Leadership(office, () => ResignAsync(held));
    }

    /// <summary>The leader at some moment during the call; null for none. A failed one leads until its fence.</summary>
    /// <remarks>The exceptions are those of <see cref="ILockSpace.LockAsync"/>.</remarks>
    public ValueTask<Leader?> GetLeaderAsync(CancellationToken cancellation = default) => _record.ReadAsync(cancellation);

    /// <summary>The present leader, then each change; null while there is none. A short term may be missed.</summary>
    /// <remarks>The exceptions are those of <see cref="ILockSpace.LockAsync"/>.</remarks>
    public async IAsyncEnumerable<Leader?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        Leader? known = null;
        for (bool isFirst = true; ; isFirst = false)
        {
            TaskCompletionSource changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            LockRequestOptions options = Standalone.Options() with { OnBlocking = (_, _) => changed.TrySetResult() };
            HeldLock watch = await _space.LockAsync(_observers, LockMode.PR, options, cancellation).On(Lanes.Callers);
            Leader? leader;
            await using (watch.ConfigureAwait(false))
            {
                leader = await _record.ReadAsync(cancellation).On(Lanes.Callers);
                if (leader == known && !isFirst)
                {
                    await changed.Task.Within(Lanes.Callers, s_readInterval, cancellation).EndOn(Lanes.Callers);
                    continue;
                }
            }

            yield return known = leader;
        }
    }

    private async ValueTask ResignAsync(Stack<HeldLock> held)
    {
        while (held.TryPop(out HeldLock? next))
        {
            await next.UnlockAsync().On(Lanes.Callers);
        }

        await NotifyAsync().On(Lanes.Callers);
    }

    private async ValueTask NotifyAsync()
    {
        using CancellationTokenSource limit = new(s_readInterval, Lanes.Callers.Time);
        try
        {
            // A release is not answered. This read follows it to the master, so the notice does not overtake it.
            await _record.ReadAsync(limit.Token).On(Lanes.Callers);
            LockRequestOptions options = Standalone.Options(LockFlags.NoQueue | LockFlags.NoQueueBast);
            HeldLock unobserved = await _space.LockAsync(_observers, LockMode.EX, options, limit.Token).On(Lanes.Callers);
            await unobserved.UnlockAsync().On(Lanes.Callers);
        }
        catch (Exception)
        {
            // Not available: the observers have their notice. Otherwise their next read finds the change.
        }
    }
}
