using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>
/// The way to a lock space's gate for a thread that serves other lock spaces too. What would make it wait is queued, and one
/// thread of the pool runs that under the gate. Actions keep their order, and so do calls. The two take turns, so that a
/// client does not wait for all the messages of a recovery.
/// </summary>
internal sealed class GateQueue(Lock gate) : IThreadPoolWorkItem
{
    // Far longer than an ordinary step.
    private const int GateTimeoutMs = 2;

    private static readonly TimeSpan LongestRun = TimeSpan.FromMilliseconds(4);

    private readonly ConcurrentQueue<Action> _queued = new();
    private readonly ConcurrentQueue<Action> _calls = new();
    private int _unfinished;
    private TaskCompletionSource? _resumed;

    public bool IsEmpty => Volatile.Read(ref _unfinished) == 0;

    /// <summary>Between two slices, outside the gate. A thread that enters again at once overtakes those that wait.</summary>
    private static void LetOthersIn() => Thread.Sleep(1);

    /// <summary>Enters the gate unless it is busy, perhaps ahead of the queue. Waits only while nothing is queued.</summary>
    public bool TryEnter() => gate.TryEnter(IsEmpty ? GateTimeoutMs : 0);

    /// <summary>Queues an action, which must not throw.</summary>
    public void Post(Action action) => Post(_queued, action);

    private void Post(ConcurrentQueue<Action> queue, Action action)
    {
        queue.Enqueue(action);
        if (Interlocked.Increment(ref _unfinished) == 1)
        {
            Lanes.Library.Queue(this);
        }
    }

    /// <summary>Queues a call. Its caller continues outside the gate, with its result or exception.</summary>
    public Task<T> RunAsync<T>(Func<T> call)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_calls, () =>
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

    /// <summary>Runs a walk under the gate: its first slice at once, and each further one behind what is queued.</summary>
    public Task WalkAsync(IEnumerator<int> walk)
    {
        TaskCompletionSource result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            RunSlice();
        }

        return result.Task;

        void RunSlice()
        {
            try
            {
                for (int visited = 0; visited < LockSpaceHost.SliceSize; visited++)
                {
                    if (!walk.MoveNext())
                    {
                        result.SetResult();
                        return;
                    }
                }

                Post(RunSlice);
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
    }

    /// <summary>
    /// Queues a slice again and again until it returns a result. The queue stays busy meanwhile, so it lets others in.
    /// </summary>
    public Task<T> RepeatAsync<T>(Func<T?> slice)
        where T : class
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_calls, RunSlice);
        return result.Task;

        void RunSlice()
        {
            try
            {
                if (slice() is { } last)
                {
                    result.SetResult(last);
                }
                else
                {
                    Post(_calls, RunSlice);
                }
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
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

    /// <summary>
    /// Under the gate, for a job that pauses while the core keeps operations back. Ends with <see cref="Resume"/>.
    /// </summary>
    public Task WhenResumed() => (_resumed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Under the gate: a recovery has ended, the lease was renewed, or a pause may be over for another reason.</summary>
    public void Resume()
    {
        _resumed?.SetResult();
        _resumed = null;
    }

    void IThreadPoolWorkItem.Execute()
    {
        (ConcurrentQueue<Action> due, ConcurrentQueue<Action> other) = (_queued, _calls);
        long began = Stopwatch.GetTimestamp();
        do
        {
            if (Stopwatch.GetElapsedTime(began) > LongestRun)
            {
                LetOthersIn();
                began = Stopwatch.GetTimestamp();
            }

            _ = due.TryDequeue(out Action? next) || other.TryDequeue(out next);
            (due, other) = (other, due);
            lock (gate)
            {
                next!();
            }
        }
        while (Interlocked.Decrement(ref _unfinished) > 0);
    }
}
