using Cluster.Locks.Caching;

namespace Cluster.Locks.Contract;

/// <summary>A cache's entry with the lock that it stands for. Guarded by the gate of its <see cref="KeptLocks"/>.</summary>
internal sealed class KeptLock(CacheRequest request) : CachedLock(request)
{
    /// <summary>The lock of the lock space. Set by the grant, or by a notice that overtakes it.</summary>
    public HeldLock Granted { get; set; } = null!;

    /// <summary>The token of the grant. A later conversion changes <see cref="Granted"/>'s, not this.</summary>
    public FencingToken Token { get; set; }

    public LentLock? User { get; set; }

    /// <summary>The conversion down to the user's mode, once it is decided. Never fails.</summary>
    public TaskCompletionSource? Lowering { get; set; }

    public async Task LowerAsync()
    {
        try
        {
            await Granted.ConvertAsync(Mode).ConfigureAwait(false);
        }
        catch (LockException)
        {
            // Released or lost meanwhile, which its user finds out by itself.
        }
        finally
        {
            Lowering!.SetResult();
        }
    }
}
