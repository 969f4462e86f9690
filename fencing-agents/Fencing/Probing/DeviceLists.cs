namespace Cluster.Fencing;

/// <summary>Fetches and keeps the devices' lists of their targets. Safe for concurrent calls.</summary>
internal sealed class DeviceLists(FenceDeviceSet devices, ProberOptions options, TimeProvider time, Action<string> charge)
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(20);

    // A slow list must not use up the time of an action that can do with the one at hand.
    private static readonly TimeSpan s_renewalWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Known> _lists = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (ulong Version, Task Task)> _fetches = new(StringComparer.Ordinal);
    private bool _hasNews;

    /// <summary>Whether a list has been fetched since the last call.</summary>
    public bool TakeNews() => Interlocked.Exchange(ref _hasNews, false);

    /// <summary>Waits for a device's answer, also while an action keeps the device busy, but no longer than the limit.</summary>
    /// <returns>A list that is recent enough to act on, else the last failure; null if there is neither.</returns>
    public async Task<FenceTargetList?> AwaitAsync(string name, TimeSpan limit, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (devices.Find(name) is { } device)
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (limit - time.GetElapsedTime(began)).Ticks));
            left = HasUsable(name) && left > s_renewalWait ? s_renewalWait : left;
            await EnsureAsync(device).WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            var answer = Recent(name);
            if (answer is not null || devices.Configured(name) is not { Trouble: null } || time.GetElapsedTime(began) >= limit)
            {
                return answer;
            }

            await Task.Delay(s_retryPause, time, cancellation).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>The list of a device in its present version; null if it was not asked, or not within a time.</summary>
    public FenceTargetList? Of(FenceDevice device, TimeSpan? within = null) =>
        Find(device) is { } known && (within is null || IsWithin(known.Last, within.Value)) ? known.Kept.List : null;

    /// <summary>A list that was not kept up is no fallback: its plugs may be other machines' by now.</summary>
    private FenceTargetList? Recent(string name) => InUse(name) is { } known
        ? Array.Find([known.Kept, known.Last], answer => IsWithin(answer, 3 * options.ListLasts))?.List
        : null;

    /// <summary>An agent that was made anew has no list yet, even if the device has kept its version.</summary>
    private Known? InUse(string name) => devices.Configured(name) is { Listed: not null } present ? Find(present.Device) : null;

    private bool HasUsable(string name) => Recent(name) is { Failure: FenceFailure.None };

    private bool IsWithin(Answer answer, TimeSpan age) => time.GetElapsedTime(answer.At) < age;

    private Known? Find(FenceDevice device)
    {
        lock (_lock)
        {
            return _lists.GetValueOrDefault(device.Name) is { } known && known.Version == device.Version ? known : null;
        }
    }

    /// <summary>Fetches a list unless there is a good and recent one. Callers that come together share one request.</summary>
    private Task EnsureAsync(FenceDevice device)
    {
        lock (_lock)
        {
            // Controllers lock an account whose password is refused again and again.
            if (InUse(device.Name)?.Last is { List.Failure: FenceFailure.None or FenceFailure.Authentication } last
                && IsWithin(last, options.ListLasts) && HasUsable(device.Name))
            {
                return Task.CompletedTask;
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

        var deadline = configured.Device.TimeForProbe(options.Deadline);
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
                var last = new Answer(list, time.GetTimestamp());
                var kept = !last.IsGood && Find(configured.Device)?.Kept is { IsGood: true } good ? good : last;
                if (devices.Configured(device) is { } present && present.Device.Version == configured.Device.Version)
                {
                    present.Listed = kept.List;
                    _lists[device] = new Known(configured.Device.Version, kept, last);
                    _hasNews = true;
                }
            }
        }

        return list;
    }

    private sealed record Answer(FenceTargetList List, long At)
    {
        public bool IsGood => List.Failure == FenceFailure.None;
    }

    /// <summary>What is kept is the last good answer, or the last answer while none was good.</summary>
    private sealed record Known(ulong Version, Answer Kept, Answer Last);
}
