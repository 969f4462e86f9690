namespace Cluster.Locks.Contract;

/// <summary>
/// One request or conversion in flight. Guarded by the lock that owns it. The waiter exists only when the operation did not end
/// in the call that started it: a lock that is granted at once costs no task.
/// </summary>
internal sealed class LockOperation(LockMode mode) : IThreadPoolWorkItem
{
    private LockWaiter? _waiter;
    private volatile bool _done;

    public LockMode Mode { get; } = mode;

    /// <summary>The conversion leaves in the value block what its user has set.</summary>
    public bool LeavesValue { get; init; }

    /// <summary>Whatever the master makes of this conversion, the lock keeps all that its former mode allows.</summary>
    public bool KeepsFormerMode { get; init; }

    /// <summary>May be read without the gate; if true, so may <see cref="Error"/>.</summary>
    public bool IsDone => _done;

    public Exception? Error { get; private set; }

    /// <summary>Why its user gave it up; null while he has not.</summary>
    public Exception? GivenUp { get; set; }

    public void Complete(Exception? error)
    {
        if (_done)
        {
            return;
        }

        Error = error;
        _done = true;
        if (_waiter is not null)
        {
            Completions.Add(this);
        }
    }

    /// <summary>Lets who waits go on, on this thread. To be called once.</summary>
    public void TellUser() => _waiter!.Tell(Error);

    void IThreadPoolWorkItem.Execute() => TellUser();

    /// <summary>What to wait for; null when the operation is done.</summary>
    /// <param name="asked">The lock that the operation is on.</param>
    public LockWaiter? Wait(HeldLock asked)
    {
        _waiter = _done ? null : new LockWaiter(asked);
        return _waiter;
    }
}
