using System.Diagnostics.CodeAnalysis;

namespace Cluster.Locks.Contract;

/// <summary>
/// The one-way switch behind <see cref="ILockSpace.Lost"/>: once, with a reason that can be read before the signal is seen.
/// </summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "Never disposed: holders may look at the token for ever, and a source without a timer has nothing to free.")]
internal sealed class LossSignal
{
    private readonly CancellationTokenSource _source = new();
    private string? _reason;
    private volatile bool _isWatched;

    public CancellationToken Token
    {
        get
        {
            _isWatched = true;
            return _source.Token;
        }
    }

    public string? Reason => Volatile.Read(ref _reason);

    public bool IsLost => Reason is not null;

    /// <summary>
    /// Signals the loss; false when it was signalled before. What users registered on the token runs on another thread: the
    /// caller may hold a lock.
    /// </summary>
    public bool TrySignal(string reason)
    {
        if (Interlocked.CompareExchange(ref _reason, reason, null) is not null)
        {
            return false;
        }

        _source.SignalUsers(_isWatched);
        return true;
    }

    /// <summary>The exception for an operation on <paramref name="space"/> after the loss.</summary>
    public LockLostException ToException(string space) =>
        new($"lock space '{space}' has ended for this process: {Reason}; all its locks are lost: stop using them, dispose this lock space, then join again");
}
