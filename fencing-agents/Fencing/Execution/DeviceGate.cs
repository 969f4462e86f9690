using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>
/// Lets as many actions at a device as its configuration says, and a probe only while none is there. An action that comes ends the probe under way: whoever
/// must be switched off does not wait for somebody's curiosity.
/// </summary>
internal sealed class DeviceGate(int concurrency)
{
    private readonly Lock _lock = new();
    private int _actions;
    private CancellationTokenSource? _probe;
    private TaskCompletionSource? _probeEnded;

    public int Concurrency { get; } = concurrency;

    // Never disposed: it holds no handle unless its AvailableWaitHandle is asked for, and a late action may still release it.
    private SemaphoreSlim Slots { get; } = new(concurrency, concurrency);

    /// <summary>Waits for a slot, and for the end of a probe for as long as <paramref name="probeGrace"/>.</summary>
    /// <returns>False when there was no slot in time.</returns>
    public async Task<bool> EnterAsync(TimeSpan limit, TimeSpan probeGrace, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        Task? probe;
        lock (_lock)
        {
            _actions++;
            probe = _probeEnded?.Task;
            _ = _probe?.CancelAsync();
        }

        var entered = false;
        try
        {
            entered = await Slots.WaitAsync(limit, cancellation).ConfigureAwait(false);
        }
        finally
        {
            if (!entered)
            {
                Uncount();
            }
        }

        if (entered && probe is { IsCompleted: false })
        {
            // A probe that does not obey runs on with an agent of its own.
            var left = limit - Stopwatch.GetElapsedTime(started);
            var patience = left < probeGrace ? left : probeGrace;
            if (patience > TimeSpan.Zero)
            {
                await Task.WhenAny(probe, Task.Delay(patience, CancellationToken.None)).ConfigureAwait(false);
            }
        }

        return entered;
    }

    public void Leave()
    {
        Slots.Release();
        Uncount();
    }

    /// <summary>Begins a probe unless an action or another probe is there.</summary>
    /// <param name="cancellation">Ends it from outside.</param>
    /// <returns>The probe's token, which an action signals; null when it may not begin.</returns>
    public CancellationTokenSource? TryBeginProbe(CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (_actions > 0 || _probe is not null)
            {
                return null;
            }

            _probe = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            _probeEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _probe;
        }
    }

    /// <summary>As <see cref="TryBeginProbe"/>, but waits for other probes to end. It does not wait for an action.</summary>
    public async Task<CancellationTokenSource?> BeginProbeInTurnAsync(CancellationToken cancellation)
    {
        while (true)
        {
            Task other;
            lock (_lock)
            {
                if (_actions > 0 || _probeEnded is null)
                {
                    return TryBeginProbe(cancellation);
                }

                other = _probeEnded.Task;
            }

            await other.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    public void EndProbe()
    {
        CancellationTokenSource? probe;
        TaskCompletionSource? ended;
        lock (_lock)
        {
            (probe, ended) = (_probe, _probeEnded);
            (_probe, _probeEnded) = (null, null);
        }

        ended?.TrySetResult();
        probe?.Dispose();
    }

    private void Uncount()
    {
        lock (_lock)
        {
            _actions--;
        }
    }
}
