namespace Cluster.Fencing;

/// <summary>Fetches and keeps the devices' lists of their targets. Safe for concurrent calls.</summary>
internal sealed class DeviceLists(FenceDeviceSet devices, ProberOptions options, TimeProvider time, Action<string> charge)
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (ulong Version, FenceTargetList List, long At)> _lists = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (ulong Version, Task Task)> _fetches = new(StringComparer.Ordinal);
    private readonly HashSet<string> _failedLast = new(StringComparer.Ordinal);
    private bool _hasNews;

    /// <summary>Whether a list has been fetched since the last call.</summary>
    public bool TakeNews() => Interlocked.Exchange(ref _hasNews, false);

    /// <summary>Waits for a device's answer, also while an action keeps the device busy, but no longer than the limit.</summary>
    public async Task AwaitAsync(FenceDevice device, TimeSpan limit, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (limit - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
        {
            await EnsureAsync(device).WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            if (devices.Configured(device.Name) is not { Trouble: null, Listed: null })
            {
                return;
            }

            await Task.Delay(s_retryPause, time, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The list of a device in its present version; null if it was not asked, or not within a time.</summary>
    public FenceTargetList? Of(FenceDevice device, TimeSpan? within = null)
    {
        lock (_lock)
        {
            return _lists.TryGetValue(device.Name, out var known) && known.Version == device.Version
                && (within is null || time.GetElapsedTime(known.At) < within)
                    ? known.List
                    : null;
        }
    }

    /// <summary>Fetches a list unless there is a good and recent one. Callers that come together share one request.</summary>
    private Task EnsureAsync(FenceDevice device)
    {
        lock (_lock)
        {
            if (Of(device, options.ListLasts) is { Failure: FenceFailure.None } && !_failedLast.Contains(device.Name))
            {
                return Task.CompletedTask;
            }

            // A list that was not kept up is no fallback: its plugs may be other machines' by now.
            if (Of(device, 3 * options.ListLasts) is null && _lists.Remove(device.Name))
            {
                devices.Configured(device.Name)?.Listed = null;
            }

            if (!_fetches.TryGetValue(device.Name, out var fetch) || fetch.Version != device.Version || fetch.Task.IsCompleted)
            {
                fetch = (device.Version, Task.Run(() => FetchAsync(device.Name, waits: true, CancellationToken.None)));
                _fetches[device.Name] = fetch;
            }

            return fetch.Task;
        }
    }

    /// <returns>Null when there is no such device, or it is busy.</returns>
    public async Task<FenceTargetList?> FetchAsync(string device, bool waits, CancellationToken cancellation)
    {
        if (devices.Configured(device) is not { } found)
        {
            return null;
        }

        var configured = devices.Healed(found);
        if (configured.Trouble is { } trouble)
        {
            return new FenceTargetList([], FenceFailure.Configuration, trouble);
        }

        var deadline = configured.Device.TimeFor(FenceAction.Monitor, options.Deadline);
        var list = await ProbeRun.GuardedAsync(
            configured,
            deadline + ProbeRun.Grace,
            waits,
            (agent, token) => agent.ListAsync(deadline, token),
            (failure, detail) => new FenceTargetList([], failure, detail),
            cancellation).ConfigureAwait(false);
        if (list is not null)
        {
            // The first list goes with the first probe, which has paid or is about to.
            if (Of(configured.Device) is { Failure: FenceFailure.None })
            {
                charge(device);
            }

            lock (_lock)
            {
                // A device that does not answer has its targets still. Its agent may have been replaced meanwhile.
                var kept = list.Failure == FenceFailure.None ? list : Of(configured.Device) ?? list;
                if (devices.Configured(device) is { } present && present.Device.Version == configured.Device.Version)
                {
                    present.Listed = kept;
                    _lists[device] = (configured.Device.Version, kept, time.GetTimestamp());
                    _ = list.Failure == FenceFailure.None ? _failedLast.Remove(device) : _failedLast.Add(device);
                    _hasNews = true;
                }
            }
        }

        return list;
    }
}
