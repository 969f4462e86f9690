using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <content>Waiting for an answer, and giving up. Who waits keeps the deadline: it holds whatever becomes of the master.</content>
internal abstract partial class ManagedLock
{
    protected abstract WaitTimer Timeouts { get; }

    /// <summary>A manager's shorter way to a lock on a root: true if it has called <see cref="HoldAtOnce"/>.</summary>
    protected virtual bool TryTakeAtOnce(LockMode mode, LockRequestOptions options) => false;

    /// <summary>Takes a grant without the gate. So the manager must make no report about this lock meanwhile.</summary>
    protected void HoldAtOnce(LockGrant held)
    {
        _held = held;
        _state = State.Held;
    }

    private LockWaiter? WaitOf(LockOperation operation)
    {
        if (operation.IsDone)
        {
            return null;
        }

        lock (_gate)
        {
            return operation.Wait(this);
        }
    }

    private ValueTask<HeldLock> WaitForLockAsync(LockOperation operation, LockWaiter wait, CancellationToken cancellation) =>
        _options.Timeout is null && !cancellation.CanBeCanceled ? wait.Lock
        : WaitAsync(operation, wait, isConversion: false, _options.Timeout, cancellation);

    private async ValueTask WaitForConversionAsync(
        LockOperation operation, LockWaiter wait, TimeSpan? timeout, CancellationToken cancellation) =>
        await WaitAsync(operation, wait, isConversion: true, timeout, cancellation).On(Lanes.Callers);

    private async ValueTask<HeldLock> WaitAsync(
        LockOperation operation, LockWaiter wait, bool isConversion, TimeSpan? timeout, CancellationToken cancellation)
    {
        using IDisposable? timed = timeout is not { } span ? null : Timeouts.Start(span, isConversion, () =>
            GiveUp(operation, new LockTimeoutException($"{operation.Mode} on '{Resource}' was not granted within {timeout}")));
        using CancellationTokenRegistration canceled = cancellation.UnsafeRegister(
            _ => GiveUp(operation, new OperationCanceledException(cancellation)), null);
        return await wait.Lock.ConfigureAwait(false);
    }

    private void GiveUp(LockOperation operation, Exception reason)
    {
        bool isRequest;
        lock (_gate)
        {
            if (_operation != operation || operation.GivenUp is not null)
            {
                return; // Done, or given up before.
            }

            operation.GivenUp = reason;
            isRequest = _state == State.Requesting;
            if (isRequest)
            {
                // Its user gets the answer now; the release that follows also covers a grant that is on its way.
                _state = State.Released;
                _operation = null;
                operation.Complete(reason);
            }
        }

        if (isRequest)
        {
            _parent?.Disown(this);
            SendGivenUp();
        }
        else
        {
            SendCancel();
            _ = AbandonUnlessAnsweredAsync(operation);
        }
    }

    // An orphan that was to be adopted stays one.
    private void SendGivenUp() => SendRelease((_options.Flags & LockFlags.Orphan) != 0 ? LockFlags.Persistent : LockFlags.None, default);
}
