using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.InProcess.Quick;

namespace Cluster.Locks.InProcess;

/// <summary>This process's membership in one lock space.</summary>
public sealed partial class LockSpace : ILockSpace, IDisposable
{
    private readonly LockSpaceHost _host;
    private readonly MemberNetwork _network;
    private readonly NoticeDispatcher _notices;
    private readonly QuickLocks _quick;
    private readonly string? _owner;
    private int _disposed;

    internal LockSpace(LockSpaceHost host, MemberNetwork network, LockSpaceSettings settings)
    {
        _host = host;
        _network = network;
        _owner = settings.Owner;
        _notices = new NoticeDispatcher(settings.Logger);
        _quick = new QuickLocks(host);
    }

    internal LockSpaceHost Host => _host;

    /// <inheritdoc/>
    public string Name => _host.Name;

    /// <inheritdoc/>
    public int ValueBlockSize => _host.ValueBlockSize;

    /// <summary>This stay in the space's group.</summary>
    public Membership.MemberId Member => _host.Id;

    /// <inheritdoc/>
    public CancellationToken Lost => _host.Loss.Token;

    /// <inheritdoc/>
    public string? LostReason => _host.Loss.Reason;

    /// <inheritdoc/>
    public CancellationToken LeaveRequested => _host.Leave.Token;

    /// <summary>Where the space stands, what it waits for, and what it has done. Never throws.</summary>
    public LockSpaceStatus Status => _host.GetStatus();

    /// <inheritdoc/>
    public ValueTask<HeldLock> LockAsync(
        string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default)
    {
        ResourceName name = ResourceName.Create(resource);
        if (_host.Loss.IsLost)
        {
            throw _host.Loss.ToException(Name);
        }

        return cancellation.IsCancellationRequested
            ? ValueTask.FromCanceled<HeldLock>(cancellation)
            : new LocalLock(_host, name, parent: null, options, _owner, _notices).RequestAsync(mode, cancellation);
    }

    /// <summary>
    /// Takes a lock on a resource that only this process uses, and for short times: without an allocation, without waiting for other threads, and also
    /// while the group recovers. False when a holder here is in the way, when anybody else has or wants a lock on the resource, one by
    /// <see cref="LockAsync"/> included, or when it is not known yet who uses it; then ask with <see cref="LockAsync"/>.
    /// </summary>
    /// <param name="resource">What to lock; make the name once and keep it.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="held">The lock, to be given up with <see cref="QuickLock.Unlock"/>.</param>
    /// <exception cref="ArgumentException">The resource has no name, or the mode is none of the six.</exception>
    /// <exception cref="LockLostException">The space is over.</exception>
    /// <remarks>
    /// The process keeps the resource for a few seconds after its last quick lock, or until somebody else asks for it; in <see cref="Status"/> it
    /// counts as one held lock for as long.
    /// </remarks>
    public bool TryLock(ResourceName resource, LockMode mode, out QuickLock held)
    {
        Check(mode);
        if (_quick.TryTake(resource, mode) is { } taken)
        {
            held = QuickHold.Take(taken, mode);
            return true;
        }

        held = default;
        return false;
    }

    /// <inheritdoc/>
    public ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default) => new(Status);

    /// <summary>
    /// Leaves the space: everything this process held in it is lost (its holders are signalled first), then the group is left,
    /// and others may have the locks.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _host.DisposeAsync().ConfigureAwait(false);
        await _network.DisposeAsync().ConfigureAwait(false);
        await _notices.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>As <see cref="DisposeAsync"/>, and blocks meanwhile.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Everything held is lost, and signalled so before this returns.</summary>
    internal void End(string reason) => _host.End(reason);

    internal static void Check(LockMode mode) => ManagedLock.Check(mode);
}
