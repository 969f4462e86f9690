namespace Cluster.Locks.Contract;

/// <summary>
/// The user's side of one lock, the same for both managers: states, waiting, timeouts, cancellation, loss. A manager derives from
/// it, carries out the four orders and reports what came of them. Orders are given, and may be answered, without this lock's gate
/// held.
/// </summary>
internal abstract partial class ManagedLock : HeldLock
{
    private readonly Lock _gate = new();
    private readonly LossSignal _loss;
    private readonly NoticeDispatcher _notices;
    private readonly LockRequestOptions _options;
    private State _state = State.Requesting;
    private LockOperation? _operation;
    private LockGrant _held;

    protected ManagedLock(
        string space, string resource, ManagedLock? parent, LockRequestOptions? options, LossSignal loss, NoticeDispatcher notices)
    {
        _parent = parent;
        Space = space;
        Resource = resource;
        _options = Normalize(options ?? Defaults);
        _loss = loss;
        _notices = notices;
        _options.Check();
    }

    private enum State
    {
        Requesting,
        Held,
        Converting,
        Released,
    }

    public override string Resource { get; }

    public override LockMode Mode
    {
        get
        {
            lock (_gate)
            {
                return _abandoned?.FormerMode ?? _held.Mode;
            }
        }
    }

    public override FencingToken Token
    {
        get
        {
            lock (_gate)
            {
                return _held.Token;
            }
        }
    }

    public override bool WasDemoted
    {
        get
        {
            lock (_gate)
            {
                return _held.Demoted;
            }
        }
    }

    public override CancellationToken Lost => _loss.Token;

    public override bool IsValid
    {
        get
        {
            lock (_gate)
            {
                return _state is State.Held or State.Converting && !_loss.IsLost;
            }
        }
    }

    protected string Space { get; }

    private static LockRequestOptions Defaults { get; } = new();

    /// <summary>Takes the lock. Called once, first.</summary>
    /// <exception cref="ArgumentException">The mode is none of the six.</exception>
    public ValueTask<HeldLock> RequestAsync(LockMode mode, CancellationToken cancellation)
    {
        Check(mode);
        if (_parent is null && TryTakeAtOnce(mode, _options))
        {
            return new ValueTask<HeldLock>(this);
        }

        LockOperation operation = new(mode);
        _operation = operation;
        _parent?.Adopt(this);
        SendRequest(mode, _options);
        LockWaiter? wait = WaitOf(operation);
        return wait is not null ? WaitForLockAsync(operation, wait, cancellation)
            : operation.Error is { } error ? EndAtOnce(error)
            : new ValueTask<HeldLock>(this);
    }

    public override ValueTask ConvertAsync(LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        Check(mode);
        options = Normalize(options ?? Defaults);
        options.Check();
        CheckRangeOfConversion(options);
        if (cancellation.IsCancellationRequested)
        {
            return ValueTask.FromCanceled(cancellation);
        }

        LockOperation operation;
        ValueChange change;
        lock (_gate)
        {
            ThrowIfGone($"convert the lock on '{Resource}' to {mode}");

            if (_abandoned is { } abandoned)
            {
                return ConvertAfterAsync(abandoned.Settled.Task, mode, options, cancellation);
            }

            if (_state == State.Converting)
            {
                throw new LockBusyException(
                    $"cannot convert the lock on '{Resource}' to {mode}: a conversion to {_operation!.Mode} is in flight; "
                    + "wait for it or cancel it");
            }

            change = ChangeByConversion(mode, options.Flags);
            operation = new LockOperation(mode)
            {
                LeavesValue = change.IsWritten,
                KeepsFormerMode = mode != _held.Mode && LockCompatibility.Covers(mode, _held.Mode)
                    && (options.Flags & FlagsThatMayLoseMode) == 0,
            };
            _state = State.Converting;
            _operation = operation;
        }

        SendConvert(mode, change.Flags == options.Flags ? options : options with { Flags = change.Flags }, change.Value);
        LockWaiter? wait = WaitOf(operation);
        return wait is not null ? WaitForConversionAsync(operation, wait, options.Timeout, cancellation)
            : operation.Error is { } error ? ValueTask.FromException(error)
            : default;
    }

    public override ValueTask UnlockAsync()
    {
        ValueChange change;
        lock (_gate)
        {
            if (_state == State.Released)
            {
                return default;
            }

            ThrowIfParent();
            change = ChangeByRelease();
            _state = State.Released;
            _operation?.Complete(new LockReleasedException($"the lock on '{Resource}' was released while an operation on it was in flight"));
            _operation = null;
            EndAbandoned();
        }

        _parent?.Disown(this);
        SendRelease(change.Flags, change.Value);
        return default;
    }

    /// <summary>The manager reports a grant.</summary>
    public void OnGranted(LockGrant held)
    {
        lock (_gate)
        {
            if (_state == State.Released)
            {
                return; // Given up meanwhile; the release is on its way.
            }

            _state = State.Held;
            _held = held;
            ForgetSet(_operation);
            _operation?.Complete(null);
            _operation = null;
            SettleAbandoned();
        }
    }

    /// <summary>The manager reports that the operation in flight was not granted.</summary>
    /// <param name="failure">How it ended.</param>
    /// <param name="text">Details for people; may be empty.</param>
    /// <param name="held">What is held all the same; null: the lock does not exist any more.</param>
    public void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
        lock (_gate)
        {
            if (_state == State.Released)
            {
                return; // Given up meanwhile.
            }

            bool isRequest = _state == State.Requesting;
            _state = held is null ? State.Released : State.Held;
            _held = held ?? _held;
            LockOperation? operation = _operation;
            _operation = null;
            operation?.Complete(isRequest && failure == LockFailure.NotFound
                ? new OrphanNotFoundException($"there is no orphan of '{Resource}' to adopt{Suffix(text)}")
                : ToException(operation, failure, text));
            EndAbandoned();
        }

        if (held is null)
        {
            _parent?.Disown(this);
        }
    }

    /// <summary>The manager reports that all is lost. <see cref="LossSignal"/> was signalled before.</summary>
    /// <returns>True when its user had it, and may act on it until it is released.</returns>
    public bool OnLost()
    {
        lock (_gate)
        {
            _operation?.Complete(_loss.ToException(Space));
            _operation = null;
            EndAbandoned();
            return _state is State.Held or State.Converting;
        }
    }

    /// <summary>Has a cache give up what no user needs of this lock. True if that is all of it.</summary>
    public bool Recall() => _options.OnRecall?.Invoke(this) ?? false;

    /// <summary>The manager reports that this lock blocks a request for <paramref name="mode"/>.</summary>
    public void OnBlocking(LockMode mode)
    {
        _ = Recall();
        if (_options.OnBlocking is { } callback)
        {
            _notices.Post(this, mode, callback);
        }
    }

    /// <summary>
    /// Asks for the lock; answered by <see cref="OnGranted"/> or <see cref="OnFailed"/>, perhaps before it returns.
    /// </summary>
    protected abstract void SendRequest(LockMode mode, LockRequestOptions options);

    /// <summary>Asks for a conversion, which leaves a value behind; answered as a request is.</summary>
    protected abstract void SendConvert(LockMode mode, LockRequestOptions options, ValueContents value);

    /// <summary>Asks to give up the conversion in flight; the conversion's own answer says whether that was in time.</summary>
    protected abstract void SendCancel();

    /// <summary>
    /// Gives up whatever stands: a request in flight, a granted lock, a conversion. Not answered. The flags say what to do with the
    /// value block.
    /// </summary>
    protected abstract void SendRelease(LockFlags flags, ValueContents value);

    internal static void Check(LockMode mode)
    {
        if (!LockCompatibility.IsDefined(mode))
        {
            throw new ArgumentException($"{(int)mode} is none of the six lock modes", nameof(mode));
        }
    }

    // Whoever released the parent's sub-locks meanwhile may have come to the manager before the request did.
    private ValueTask<HeldLock> EndAtOnce(Exception error)
    {
        SendGivenUp();
        return ValueTask.FromException<HeldLock>(error);
    }

    // Who waits keeps the deadline: then it holds whatever becomes of the master.
    private static LockRequestOptions Normalize(LockRequestOptions options) =>
        (options.Flags & LockFlags.Timeout) == 0 ? options
        : options.Timeout is null ? throw new ArgumentException(
            $"{nameof(LockFlags)}.{nameof(LockFlags.Timeout)} was given without a time; set {nameof(LockRequestOptions.Timeout)}, which needs no flag")
        : options with { Flags = options.Flags & ~LockFlags.Timeout };

    private Exception ToException(LockOperation operation, LockFailure failure, string text) => failure switch
    {
        LockFailure.NotAvailable => new LockNotAvailableException($"{operation.Mode} on '{Resource}' is not available now{Suffix(text)}"),
        LockFailure.Canceled => operation.GivenUp
            ?? new OperationCanceledException($"{operation.Mode} on '{Resource}' was canceled{Suffix(text)}"),
        LockFailure.Deadlock when text.Length > 0 => new LockDeadlockException(
            $"{operation.Mode} on '{Resource}' was refused to break a deadlock: {text}; release what is held, then try again"),
        LockFailure.Deadlock => new LockDeadlockException(
            $"conversion to {operation.Mode} on '{Resource}': another holder waits for the mode held here; "
            + "release or convert down, then try again"),
        LockFailure.Refused => new LockRefusedException($"{operation.Mode} on '{Resource}' was refused: {text}"),
        LockFailure.Invalid => new ArgumentException($"{operation.Mode} on '{Resource}': {text}"),
        _ => new LockReleasedException($"{operation.Mode} on '{Resource}': the manager does not know the lock{Suffix(text)}"),
    };

    private static string Suffix(string text) => text.Length == 0 ? "" : ": " + text;
}
