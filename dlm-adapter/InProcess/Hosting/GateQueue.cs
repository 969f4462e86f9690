using System.Collections.Concurrent;

namespace Cluster.Locks.Hosting;

/// <summary>
/// The way to a lock space's gate for a thread that serves other lock spaces too. What would make it wait is queued, and one
/// thread of the pool runs that under the gate, in order.
/// </summary>
internal sealed class GateQueue(Lock gate) : IThreadPoolWorkItem
{
    // Far longer than an ordinary step.
    private const int GateTimeoutMs = 2;

    private readonly ConcurrentQueue<Action> _queued = new();
    private int _unfinished;

    public bool IsEmpty => Volatile.Read(ref _unfinished) == 0;

    /// <summary>Enters the gate unless it is busy, perhaps ahead of the queue. Waits only while nothing is queued.</summary>
    public bool TryEnter() => gate.TryEnter(IsEmpty ? GateTimeoutMs : 0);

    /// <summary>Queues an action, which must not throw.</summary>
    public void Post(Action action)
    {
        _queued.Enqueue(action);
        if (Interlocked.Increment(ref _unfinished) == 1)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>Queues a call. Its caller continues outside the gate, with its result or exception.</summary>
    public Task<T> RunAsync<T>(Func<T> call)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            try
            {
                result.SetResult(call());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        });
        return result.Task;
    }

    /// <summary>Waits without a thread for the end of a long step, if one is under way.</summary>
    public Task WhenFreeAsync()
    {
        if (!TryEnter())
        {
            return RunAsync(static () => true);
        }

        gate.Exit();
        return Task.CompletedTask;
    }

    void IThreadPoolWorkItem.Execute()
    {
        do
        {
            _ = _queued.TryDequeue(out Action? next);
            lock (gate)
            {
                next!();
            }
        }
        while (Interlocked.Decrement(ref _unfinished) > 0);
    }
}
