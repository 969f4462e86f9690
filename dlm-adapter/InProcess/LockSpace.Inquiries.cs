using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.InProcess;

/// <content>Glimpses, and what a <see cref="LockCache"/> needs.</content>
public sealed partial class LockSpace : ICacheBackend
{
    // There is no server that could run short of room.
    event Action<int>? ICacheBackend.Pressure
    {
        add { }
        remove { }
    }

    string? ICacheBackend.CacheRefusal => null;

    bool ICacheBackend.HoldsLease => _host.IsLeaseHeld && !_host.Loss.IsLost;

    /// <inheritdoc/>
    public ValueTask<LockGlimpse> GlimpseAsync(
        string resource, TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        new(GlimpseLock.GlimpseAsync(_host, ResourceName.Create(resource), LockGlimpse.CheckTimeout(timeout), cancellation));

    Task<FencingToken> ICacheBackend.RenewAsync(HeldLock held, int tokens, TimeSpan timeout, CancellationToken cancellation) =>
        _host.Inquiries.ReserveTokensAsync(((LocalLock)held).Hosted, tokens, timeout).WaitAsync(cancellation);
}
