using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>A user of a lock space whose operations are recorded.</summary>
public sealed class LockUser
{
    private readonly LockHistory _history;
    private readonly ILockSpace _space;
    private readonly int _number;
    private RecordedLock? _held;
    private (string Resource, int Number)? _unheard;

    internal LockUser(LockHistory history, ILockSpace space, int number, CancellationToken power)
    {
        _history = history;
        _space = space;
        _number = number;
        Power = power;
    }

    /// <summary>Signalled when the user's machine is off.</summary>
    internal CancellationToken Power { get; }

    /// <summary>
    /// Takes a lock; one at a time. A request without an answer is recorded only if it was for writing the value block: a lock of
    /// which its user doesn't know makes nothing else possible that is impossible without it.
    /// </summary>
    /// <exception cref="OperationCanceledException">The machine is off.</exception>
    public async Task<RecordedLock> LockAsync(string resource, LockMode mode, LockFlags flags = LockFlags.None)
    {
        Power.ThrowIfCancellationRequested();
        _ = _history.Register(resource);
        TimeSpan called = _history.Now;
        HeldLock held;
        try
        {
            held = await _space.LockAsync(resource, mode, new LockRequestOptions { Flags = flags }).AsTask().WaitAsync(Power);
        }
        catch (Exception e) when (e is OperationCanceledException or LockLostException)
        {
            if (flags.HasFlag(LockFlags.ValBlk) && LockCompatibility.IsExclusive(mode))
            {
                _unheard = (resource, _history.NextLock());
                LockCall asked = new(LockAction.Lock, _unheard.Value.Number, mode) { Given = "" };
                _history.Add(resource, _number, called, null, new GuardedCall.OfLock(asked));
            }

            throw;
        }

        _held = new RecordedLock(_history, this, _number, held);
        _held.RecordGrant(called);
        return _held;
    }

    /// <summary>
    /// Call it when the user has ended with its machine, just before others are told that this is proven: from now on they may
    /// have what it held.
    /// </summary>
    public void Lose()
    {
        _held?.Record(_history.Now, null, new LockCall(LockAction.Lose, _held.Number));
        _history.LoseReleases(_number);
        if (_unheard is { } unheard)
        {
            GuardedCall lost = new GuardedCall.OfLock(new LockCall(LockAction.Lose, unheard.Number));
            _history.Add(unheard.Resource, _number, _history.Now, null, lost);
        }
    }

    internal void Released() => _held = null;
}
