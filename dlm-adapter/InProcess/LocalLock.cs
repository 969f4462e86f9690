using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.InProcess;

/// <summary>A lock held by this process.</summary>
internal sealed class LocalLock : ManagedLock
{
    private readonly LockSpaceHost _host;
    private readonly ResourceName _name;
    private readonly Seat _seat;
    private readonly string? _owner;
    private readonly NoticeDispatcher _notices;
    private readonly LocalLock? _above;

    public LocalLock(
        LockSpaceHost host,
        ResourceName name,
        LocalLock? parent,
        LockRequestOptions? options,
        string? defaultOwner,
        NoticeDispatcher notices)
        : base(host.Name, name.ToString(), parent, options, host.Loss, notices)
    {
        _above = parent;
        _notices = notices;
        _host = host;
        _name = name;
        _owner = options?.Owner ?? defaultOwner;
        _seat = new Seat(this);
    }

    public override bool IsValid => base.IsValid && _host.IsLeaseHeld;

    public HostedLock Hosted => _seat;

    protected override int ValueBlockSize => _host.ValueBlockSize;

    protected override WaitTimer Timeouts => _host.Timeouts;

    protected override void SendRequest(LockMode mode, LockRequestOptions options) =>
        _host.Request(_seat, _name, mode, options.Flags, TermsOf(options, _owner), _above?._seat);

    protected override void SendConvert(LockMode mode, LockRequestOptions options, ValueContents value) =>
        _host.Convert(_seat, mode, options.Flags, TermsOf(options, owner: null), value);

    protected override ValueTask<HeldLock> RequestBelowAsync(
        ResourceName resource, LockMode mode, LockRequestOptions? options, CancellationToken cancellation) =>
        new LocalLock(_host, resource, this, options, _owner, _notices).RequestAsync(mode, cancellation);

    protected override bool TryTakeAtOnce(LockMode mode, LockRequestOptions options)
    {
        if (!_host.GrantsAtOnce)
        {
            return false;
        }

        lock (_host.Gate)
        {
            bool isGranted = _host.TryGrantAtOnce(_seat, _name, mode, options.Flags, TermsOf(options, _owner));
            if (isGranted)
            {
                HoldAtOnce(_seat.Held!.Value);
            }

            return isGranted;
        }
    }

    protected override void SendCancel() => _host.Cancel(_seat);

    protected override void SendRelease(LockFlags flags, ValueContents value) => _host.Release(_seat, flags, value);

    private static WaitTerms TermsOf(LockRequestOptions options, string? owner) =>
        new(owner, options.DeadlockPriority, options.DeadlockInterval) { Range = options.ToRangeTerms(isLocal: true) };

    /// <summary>The lock's place in the space.</summary>
    private sealed class Seat(LocalLock owner) : HostedLock
    {
        protected internal override bool IsLostOnlyWithSpace => true;

        protected internal override void OnGranted(LockGrant held) => owner.OnGranted(held);

        protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held) =>
            owner.OnFailed(failure, text, held);

        protected internal override void OnBlocking(LockMode mode) => owner.OnBlocking(mode);

        protected internal override void OnGlimpse(Action<WriterAnswer> reply) => owner.AnswerGlimpse(reply);

        protected internal override LockUse? OnUseQuestion(UseQuestion question) =>
            owner.Recall() ? LockUse.Unused : LockUse.InUse;

        protected internal override void OnLost(string reason) => owner.OnLost();
    }
}
