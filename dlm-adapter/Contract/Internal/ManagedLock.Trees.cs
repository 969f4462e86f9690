namespace Cluster.Locks.Contract;

/// <content>Sub-locks. Nobody holds the gates of a lock and of one of its sub-locks at once.</content>
internal abstract partial class ManagedLock
{
    private readonly ManagedLock? _parent;
    private HashSet<ManagedLock>? _subLocks;

    public override HeldLock? Parent => _parent;

    public override ValueTask<HeldLock> LockAsync(
        string name, LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        ResourceName resource = ResourceName.Create(name);
        lock (_gate)
        {
            ThrowIfGone($"lock '{name}' below '{Resource}'");
        }

        return cancellation.IsCancellationRequested
            ? ValueTask.FromCanceled<HeldLock>(cancellation)
            : RequestBelowAsync(resource, mode, options, cancellation);
    }

    public override ValueTask UnlockSubLocksAsync() => Volatile.Read(ref _subLocks) is null ? default : DisposeSubLocksAsync();

    private async ValueTask DisposeSubLocksAsync()
    {
        ManagedLock[] below;
        lock (_gate)
        {
            below = _subLocks is null ? [] : [.. _subLocks];
        }

        foreach (ManagedLock each in below)
        {
            await each.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Makes a sub-lock and takes it.</summary>
    protected abstract ValueTask<HeldLock> RequestBelowAsync(
        ResourceName resource, LockMode mode, LockRequestOptions? options, CancellationToken cancellation);

    private void Adopt(ManagedLock below)
    {
        lock (_gate)
        {
            ThrowIfGone($"lock '{below.Resource}' below '{Resource}'");
            (_subLocks ??= []).Add(below);
        }
    }

    private void Disown(ManagedLock below)
    {
        lock (_gate)
        {
            _subLocks?.Remove(below);
        }
    }

    private void ThrowIfParent()
    {
        if (_subLocks is { Count: > 0 } && !_loss.IsLost)
        {
            throw new LockHasSubLocksException(
                $"cannot release the lock on '{Resource}': it has {_subLocks.Count} sub-locks; release them first, or dispose it, which does that");
        }
    }
}
