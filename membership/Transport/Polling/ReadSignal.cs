using System.Threading.Tasks.Sources;
using Cluster.Threading;

namespace Cluster.Transport.Polling;

/// <summary>An auto-reset event for one waiter that allocates nothing. It starts set.</summary>
internal sealed class ReadSignal : IValueTaskSource, IThreadPoolWorkItem
{
    private const int Clear = 0;
    private const int IsSet = 1;
    private const int Awaited = 2;

    private ManualResetValueTaskSourceCore<bool> _wait;
    private int _state = IsSet;

    public ValueTask WaitAsync() => Interlocked.Exchange(ref _state, Clear) == IsSet ? default : Begin();

    /// <summary>A wait that ends at once, but on another thread.</summary>
    public ValueTask YieldAsync()
    {
        Interlocked.Exchange(ref _state, IsSet);
        return Begin();
    }

    /// <param name="runsWaiter">The waiter goes on in this call, instead of on another thread.</param>
    public void Set(bool runsWaiter)
    {
        int seen;
        do
        {
            seen = Volatile.Read(ref _state);
        }
        while (Interlocked.CompareExchange(ref _state, seen == Awaited ? Clear : IsSet, seen) != seen);

        if (seen == Awaited && runsWaiter)
        {
            _wait.SetResult(true);
        }
        else if (seen == Awaited)
        {
            Lanes.Library.Queue(this);
        }
    }

    void IThreadPoolWorkItem.Execute() => _wait.SetResult(true);

    void IValueTaskSource.GetResult(short token) => _wait.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _wait.GetStatus(token);

    // The result is set only after this. A continuation that found it set would go to the thread pool.
    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _wait.OnCompleted(continuation, state, token, flags);
        if (Interlocked.CompareExchange(ref _state, Awaited, Clear) == IsSet)
        {
            Interlocked.Exchange(ref _state, Clear);
            Lanes.Library.Queue(this);
        }
    }

    private ValueTask Begin()
    {
        _wait.Reset();
        return new ValueTask(this, _wait.Version);
    }
}
