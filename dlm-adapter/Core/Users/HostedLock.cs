using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>
/// One lock of one user, as the host sees it. The host calls the four reports under its gate, in order: they must be short and
/// never wait. They may call the host again.
/// </summary>
internal abstract class HostedLock : LockEntry
{
    // There may be millions, so a plain grant is kept in its parts, and all that few locks have is an object of its own.
    private bool _isPlain;
    private Extras? _extras;

    /// <summary>Where the lock stands; the host's.</summary>
    internal HostedLockState State { get; set; }

    /// <summary>When the newest request or conversion was made, as <see cref="LockWaits"/> has it; the host's.</summary>
    internal uint AskedAt { get; set; }

    /// <summary>It outlives its user; the host's.</summary>
    internal bool IsPersistent { get; set; }

    /// <summary>What is held; null before the first grant. The host's.</summary>
    internal LockGrant? Held
    {
        get => _isPlain ? new LockGrant(Mode, Token, Demoted: false) : _extras?.Held;
        set
        {
            SetGrant(value?.Mode ?? default, value?.Token ?? default);
            _isPlain = value is { IsPlain: true };
            if (_extras is not null || (value is not null && !_isPlain))
            {
                MakeExtras().Held = _isPlain ? null : value;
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

    /// <summary>Null while it has needed none.</summary>
    private protected Extras? KnownExtras => _extras;

    internal void Attach(HostedLock below)
    {
        below.MakeExtras().Parent = this;
        (MakeExtras().SubLocks ??= []).Add(below);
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
    protected internal virtual void OnGlimpse(Action<WriterAnswer> reply) =>
        reply(new(WriterOutcome.Answered));

    /// <summary>
    /// The lock is in the way of a try. Before it answers, the user's side passes on the releases that it has accepted, and gives
    /// up what only a cache keeps. Null: it calls <see cref="LockSpaceCore.AnswerUse"/> in a later step, or never.
    /// </summary>
    protected internal virtual LockUse? OnUseQuestion(UseQuestion question) => LockUse.InUse;

    /// <summary>Its user learns of a loss only from the end of the lock space.</summary>
    protected internal virtual bool IsLostOnlyWithSpace => false;

    /// <summary>The space has ended with this lock in it, or the lock alone is lost. The last report.</summary>
    protected internal abstract void OnLost(string reason);

    private protected Extras MakeExtras() => _extras ??= NewExtras();

    private protected virtual Extras NewExtras() => new();

    /// <summary>What most locks never need. Under the gate.</summary>
    private protected class Extras
    {
        public LockGrant? Held;
        public HostedLock? Parent;
        public HashSet<HostedLock>? SubLocks;
    }
}
