using System.Runtime.ExceptionServices;
using System.Threading.Tasks.Sources;
using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>What the user of an operation waits for that did not end at once. It goes on where the end is told, as a task would, and costs less than one.</summary>
internal sealed class LockWaiter(HeldLock asked) : IValueTaskSource<HeldLock>, IValueTaskSource, IThreadPoolWorkItem
{
    private const int Open = 0;
    private const int Awaited = 1;
    private const int Told = 2;

    private int _state;
    private Exception? _error;

    // Only holds the continuation, and is completed after that is set. One that found it completed would go to the thread pool.
    private ManualResetValueTaskSourceCore<HeldLock> _end;

    /// <summary>The lock, when the operation has ended. To be awaited once, or <see cref="End"/>.</summary>
    public ValueTask<HeldLock> Lock => new(this, _end.Version);

    /// <summary>The end of the operation.</summary>
    public ValueTask End => new(this, _end.Version);

    /// <summary>Lets who waits go on, on this thread.</summary>
    public void Tell(Exception? error)
    {
        _error = error;
        if (Interlocked.Exchange(ref _state, Told) == Awaited)
        {
            _end.SetResult(asked);
        }
    }

    void IThreadPoolWorkItem.Execute() => _end.SetResult(asked);

    HeldLock IValueTaskSource<HeldLock>.GetResult(short token) => Wait(token);

    void IValueTaskSource.GetResult(short token) => Wait(token);

    // Whoever blocks instead of awaiting is not to be left without the lock that comes later.
    private HeldLock Wait(short token)
    {
        if (GetStatus(token) == ValueTaskSourceStatus.Pending)
        {
            TaskCompletionSource ended = new();
            OnCompleted(static state => ((TaskCompletionSource)state!).SetResult(), ended, token, default);
            ended.Task.Wait();
        }

        if (_error is not null)
        {
            ExceptionDispatchInfo.Throw(_error);
        }

        return asked;
    }

    public ValueTaskSourceStatus GetStatus(short token) => Volatile.Read(ref _state) != Told
        ? ValueTaskSourceStatus.Pending
        : _error switch
        {
            null => ValueTaskSourceStatus.Succeeded,
            OperationCanceledException => ValueTaskSourceStatus.Canceled,
            _ => ValueTaskSourceStatus.Faulted,
        };

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _end.OnCompleted(continuation, state, token, flags);
        if (Interlocked.CompareExchange(ref _state, Awaited, Open) == Told)
        {
            Lanes.Callers.Queue(this);
        }
    }
}
