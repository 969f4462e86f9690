using System.Threading.Tasks.Sources;

namespace Cluster.Transport.Polling;

/// <summary>An auto-reset event for one waiter that allocates nothing. It starts set.</summary>
internal sealed class ReadSignal : IValueTaskSource
{
    private const int Clear = 0;
    private const int IsSet = 1;
    private const int Awaited = 2;

    private ManualResetValueTaskSourceCore<bool> _wait;
    private int _state = IsSet;

    public ValueTask WaitAsync()
    {
        _wait.Reset();
        if (Interlocked.CompareExchange(ref _state, Awaited, Clear) == Clear)
        {
            return new ValueTask(this, _wait.Version);
        }

        Interlocked.Exchange(ref _state, Clear);
        return default;
    }

    /// <param name="runsWaiter">The waiter goes on in this call, instead of on the thread pool.</param>
    public void Set(bool runsWaiter)
    {
        int seen;
        do
        {
            seen = Volatile.Read(ref _state);
        }
        while (Interlocked.CompareExchange(ref _state, seen == Awaited ? Clear : IsSet, seen) != seen);

        if (seen == Awaited)
        {
            _wait.RunContinuationsAsynchronously = !runsWaiter;
            _wait.SetResult(true);
        }
    }

    void IValueTaskSource.GetResult(short token) => _wait.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _wait.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _wait.OnCompleted(continuation, state, token, flags);
}
