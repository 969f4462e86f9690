namespace Cluster.Locks.Hosting;

/// <summary>
/// One lock of one user, as the host sees it. The host calls the four reports under its gate, in order: they must be short and
/// never wait. They may call the host again.
/// </summary>
internal abstract class HostedLock
{
    // There may be millions, so a plain grant is kept in its parts, and all that few locks have is an object of its own.
    private FencingToken _token;
    private LockMode _mode;
    private bool _isGranted;
    private Extras? _extras;

    /// <summary>Where the lock stands; the host's.</summary>
    internal HostedLockState State { get; set; }

    /// <summary>When the newest request or conversion was made, as <see cref="LockWaits"/> has it; the host's.</summary>
    internal uint AskedAt { get; set; }

    /// <summary>Its number in the core; the host's.</summary>
    internal LockId Id { get; set; }

    /// <summary>What it is on; the host's.</summary>
    internal ResourceName Resource { get; set; }

    /// <summary>It outlives its user; the host's.</summary>
    internal bool IsPersistent { get; set; }

    /// <summary>What is held; null before the first grant. The host's.</summary>
    internal LockGrant? Held
    {
        get => _isGranted ? new LockGrant(_mode, _token, Demoted: false) : _extras?.Held;
        set
        {
            (_isGranted, _mode, _token) = value is { IsPlain: true } plain ? (true, plain.Mode, plain.Token) : default;
            if (_extras is not null || (value is not null && !_isGranted))
            {
                (_extras ??= new()).Held = _isGranted ? null : value;
            }
        }
    }

    /// <summary>The lock that it is a sub-lock of; the host's.</summary>
    internal HostedLock? Parent => _extras?.Parent;

    /// <summary>Its sub-locks, unless there never were any; the host's.</summary>
    internal HashSet<HostedLock>? SubLocks => _extras?.SubLocks;

    /// <summary>The process whose orphan it may adopt; 0: any.</summary>
    internal virtual int AdoptsFrom => 0;

    /// <summary>False if it is released at once unless the call that requests it grants it.</summary>
    internal virtual bool AwaitsAnswers => true;

    /// <summary>Granted, with or without a conversion in flight.</summary>
    internal bool IsHeld => State is HostedLockState.Held or HostedLockState.Converting;

    /// <summary>Requested, and neither refused nor released since.</summary>
    internal bool Exists => State is not (HostedLockState.New or HostedLockState.Gone);

    internal void Attach(HostedLock below)
    {
        (below._extras ??= new()).Parent = this;
        ((_extras ??= new()).SubLocks ??= []).Add(below);
    }

    internal void Detach()
    {
        Parent?.SubLocks!.Remove(this);
        _extras?.Parent = null;
    }

    /// <summary>A request or conversion was granted.</summary>
    protected internal abstract void OnGranted(LockGrant held);

    /// <summary>A request or conversion was not granted.</summary>
    /// <param name="failure">How it ended.</param>
    /// <param name="text">Details for people; may be empty.</param>
    /// <param name="held">What is held all the same; null: the lock does not exist any more.</param>
    protected internal abstract void OnFailed(LockFailure failure, string text, LockGrant? held);

    /// <summary>The lock blocks a request for <paramref name="mode"/>.</summary>
    protected internal abstract void OnBlocking(LockMode mode);

    /// <summary>A glimpse wants its value. To be answered once, perhaps later; by default it has none.</summary>
    protected internal virtual void OnGlimpse(Action<Mastering.WriterAnswer> reply) =>
        reply(new(Mastering.WriterOutcome.Answered));

    /// <summary>
    /// The lock is in the way of a try. Before it answers, the user's side passes on the releases that it has accepted, and gives
    /// up what only a cache keeps. Null: it calls <see cref="Mastering.LockSpaceCore.AnswerUse"/> in a later step, or never.
    /// </summary>
    protected internal virtual Mastering.LockUse? OnUseQuestion(Mastering.UseQuestion question) => Mastering.LockUse.InUse;

    /// <summary>Its user learns of a loss only from the end of the lock space.</summary>
    protected internal virtual bool IsLostOnlyWithSpace => false;

    /// <summary>The space has ended with this lock in it, or the lock alone is lost. The last report.</summary>
    protected internal abstract void OnLost(string reason);

    private sealed class Extras
    {
        public LockGrant? Held;
        public HostedLock? Parent;
        public HashSet<HostedLock>? SubLocks;
    }
}
