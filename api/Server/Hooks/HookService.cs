using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Hooks;

/// <summary>
/// Runs executables of a folder for chosen events. It looks into the folder from time to time: a hook is added and taken away by its file.
/// Nothing waits for a hook but its own queue.
/// </summary>
internal sealed partial class HookService : IAsyncDisposable
{
    private readonly ICluster _cluster;
    private readonly HookOptions _options;
    private readonly ILogger _log;
    private readonly HookPositions _positions;
    private readonly SemaphoreSlim _places;
    private readonly HookMetrics _metrics = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SortedDictionary<string, HookQueue> _queues = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _told = new(StringComparer.Ordinal);
    private readonly Task _running;
    private volatile string? _complaint;
    private volatile HookQueue[] _present = [];

    /// <summary>Begins.</summary>
    public HookService(ICluster cluster, HookOptions options, ILogger log)
    {
        _cluster = cluster;
        _options = options;
        _log = log;
        _positions = new HookPositions(options.PositionDirectory);
        _places = new SemaphoreSlim(options.AtOnce, options.AtOnce);
        _running = Task.Run(RunAsync);
    }

    /// <summary>The first hook that is not run or has failed lately, and why; null if there is none.</summary>
    public string? Trouble => _complaint ?? _present.Select(queue => queue.Trouble).FirstOrDefault(each => each is not null);

    /// <summary>Ends all hooks.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        await Task.WhenAll(_queues.Values.Select(queue => queue.DisposeAsync().AsTask())).ConfigureAwait(false);
        _places.Dispose();
        _metrics.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await LookAsync().ConfigureAwait(false);
            }
            catch (Exception error)
            {
                string complaint = _complaint = $"the hooks can't be listed: {error.Message}";
                LogComplaint(_log, complaint);
            }

            await Task.Delay(_options.RescanEvery, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LookAsync()
    {
        (IReadOnlyList<Hook> hooks, IReadOnlyList<string> complaints) = HookFolder.Scan(_options.Directory);
        if (!_told.IsSupersetOf(complaints))
        {
            // A file that was removed during the scan looks like one that can't be read.
            (hooks, complaints) = HookFolder.Scan(_options.Directory);
        }

        _metrics.Refused(complaints.Count);
        _told.IntersectWith(complaints);
        foreach (string complaint in complaints.Where(_told.Add))
        {
            LogComplaint(_log, complaint); // once, until it is mended
        }

        foreach (HookQueue gone in _queues.Values.Where(queue => !hooks.Contains(queue.Hook)).ToArray())
        {
            _queues.Remove(gone.Hook.Name);
            await gone.DisposeAsync().ConfigureAwait(false);
            if (!File.Exists(gone.Hook.Path) && complaints.Count == 0)
            {
                _positions.Forget(gone.Hook); // taken away on purpose, not out of sight for now
                LogGone(_log, gone.Hook.Name);
            }
        }

        foreach (Hook added in hooks.Where(hook => !_queues.ContainsKey(hook.Name)))
        {
            _queues.Add(added.Name, new HookQueue(added, _cluster, _options, _positions, _places, _metrics, _log));
            LogAdded(_log, added.Name);
        }

        (_complaint, _present) = (complaints.Count > 0 ? complaints[0] : null, [.. _queues.Values]);
    }

    [LoggerMessage(5510, LogLevel.Warning, "{Complaint}")]
    private static partial void LogComplaint(ILogger log, string complaint);

    [LoggerMessage(5511, LogLevel.Information, "hook {Hook} is enabled")]
    private static partial void LogAdded(ILogger log, string hook);

    [LoggerMessage(5512, LogLevel.Information, "hook {Hook} was removed")]
    private static partial void LogGone(ILogger log, string hook);
}
