namespace Cluster.Locks.Contract;

/// <summary>
/// One use of a <see cref="KeptLock"/>. After its release it does not touch that lock, which may have another user.
/// </summary>
internal sealed class LentLock(
    KeptLocks cache, KeptLock kept, FencingToken reserved, Action<HeldLock, LockMode>? onBlocking, LentLock? parent) : HeldLock
{
    private readonly LockMode _asked = kept.UsedMode;
    private volatile Usage _use = parent is null ? Usage.Lent : Usage.Detached;
    private volatile bool _isConverted;

    internal enum Usage
    {
        Lent,

        /// <summary>
        /// Converted, with a value to write, a parent or a sub-lock: it is not kept, and every call is passed on.
        /// </summary>
        Detached,
        Returned,
    }

    /// <summary>Changes under the cache's gate.</summary>
    public Usage Use
    {
        get => _use;
        set => _use = value;
    }

    public KeptLock Kept => kept;

    public override string Resource => kept.Resource;

    public override HeldLock? Parent => parent;

    public override LockMode Mode => _isConverted || parent is not null ? kept.Granted.Mode : _asked;

    // A conversion that fails leaves the grant's token, which is older than a reserved one.
    public override FencingToken Token =>
        new(Math.Max(reserved.Value, (_isConverted || kept.Token == FencingToken.None ? kept.Granted.Token : kept.Token).Value));

    public override bool WasDemoted => _isConverted && kept.Granted.WasDemoted;

    public override ReadOnlyMemory<byte> ValueBlock => Use == Usage.Returned ? default : kept.Granted.ValueBlock;

    public override bool IsValueValid => Use != Usage.Returned && kept.Granted.IsValueValid;

    public override CancellationToken Lost => kept.Granted.Lost;

    public override bool IsValid => Use != Usage.Returned && kept.Granted.IsValid;

    internal override RangeTerms? RangeTerms => kept.Granted.RangeTerms;

    public override void SetValueBlock(ReadOnlySpan<byte> contents)
    {
        Detach();
        kept.Granted.SetValueBlock(contents);
    }

    public override void InvalidateValueBlock()
    {
        Detach();
        kept.Granted.InvalidateValueBlock();
    }

    public override void ReportProgress()
    {
        if (Use != Usage.Returned)
        {
            kept.Granted.ReportProgress();
        }
    }

    public override async ValueTask ConvertAsync(LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        ManagedLock.Check(mode);
        await cache.DetachAsync(this, mode).WaitAsync(cancellation).ConfigureAwait(false);
        _isConverted = true;
        await kept.Granted.ConvertAsync(mode, options, cancellation).ConfigureAwait(false);
    }

    public override ValueTask<HeldLock> LockAsync(
        string name, LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        Detach();
        return cache.RequestAsync(new(name, mode, Terms: null), options ?? CacheTerms.Default.Options, this, cancellation);
    }

    public override ValueTask UnlockSubLocksAsync() => Use == Usage.Detached ? kept.Granted.UnlockSubLocksAsync() : default;

    public override ValueTask UnlockAsync() => cache.TryPut(this) ? default : kept.Granted.UnlockAsync();

    /// <summary>Passes a notice on, unless only the stronger mode of the cached lock was in the way.</summary>
    public void OnBlocking(LockMode blocked)
    {
        if (!LockCompatibility.AreCompatible(Mode, blocked))
        {
            onBlocking?.Invoke(this, blocked);
        }
    }

    public void ThrowIfReturned()
    {
        if (Use == Usage.Returned)
        {
            throw new LockReleasedException($"cannot use the lock on '{Resource}': it was released; take a new one");
        }
    }

    // Nothing waits for the conversion down: a lock with a value block needs none, and a parent's mode makes no difference.
    private void Detach() => _ = cache.DetachAsync(this, LockMode.NL);
}
