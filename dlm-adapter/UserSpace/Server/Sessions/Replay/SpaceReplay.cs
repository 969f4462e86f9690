using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>On which terms this lockd's member of one lock space takes replayed locks.</summary>
internal sealed class SpaceReplay
{
    private readonly TaskCompletionSource _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LockSpaceHost _host;
    private readonly IMembershipClient _membership;
    private readonly ReplayFiles _files;
    private readonly ILogger _logger;
    private volatile bool _isBarred;

    public SpaceReplay(
        LockSpaceHost host, IMembershipClient membership, TimeSpan window, LockSeals seals, ReplayFiles files, ILogger logger)
    {
        (_host, _membership, Window, Seals, _files, _logger) = (host, membership, window, seals, files, logger);
        _isBarred = files.IsBarred(host.Name);
        lock (host.Gate)
        {
            host.Replay.WatchRecoveries(OnRecovered);
        }
    }

    /// <summary>How long a session may be without a connection.</summary>
    public TimeSpan Window { get; }

    public LockSeals Seals { get; }

    /// <summary>Ends with the member's first recovery, which gives the replayed locks a master.</summary>
    public Task Recovered => _recovered.Task;

    /// <summary>
    /// A member of the space does not understand replay. A new lockd would learn that only in its first recovery, when it is too
    /// late to refuse, so each leaves a mark for the next.
    /// </summary>
    public bool IsBarred => _isBarred;

    /// <summary>Called under the space's gate when <see cref="IsBarred"/> has changed.</summary>
    public Action? BarChanged { get; set; }

    /// <summary>Null, or why nothing of a former member can be restored. Under the space's gate.</summary>
    public string? RefusalNow(ulong former) => RefusalOf(former, _host.Replay.TakesReplays);

    /// <summary>Null, or why held locks of a former member can never be restored. <see cref="RefusalNow"/> follows.</summary>
    /// <param name="former">That member.</param>
    /// <param name="top">The session's <see cref="LockSeals.PlaceOf(Cluster.Client.Processes.ProcessIdentity, string)"/>.</param>
    /// <param name="held">The locks, parents first.</param>
    public string? RefusalOf(ulong former, ulong top, IEnumerable<ReplayedLock> held)
    {
        if (RefusalOf(former, takesReplays: true) is { } reason)
        {
            return reason;
        }

        Dictionary<ulong, ulong> places = [];
        foreach (ReplayedLock each in held)
        {
            ulong above = top;
            if ((each.Take.Parent != 0 && !places.TryGetValue(each.Take.Parent, out above))
                || !places.TryAdd(each.Take.Lock, Seals.PlaceOf(above, each.Take.Resource))
                || !Seals.IsGenuine(places[each.Take.Lock], each.Held))
            {
                return $"lock {each.Take.Lock} was not granted as it is replayed, or lockd's key file was removed";
            }

            if (each.Held.Value.Length is > 0 and int size && size != _host.ValueBlockSize)
            {
                return $"value blocks have {_host.ValueBlockSize} bytes in this lockd, not {size}";
            }
        }

        return null;
    }

    /// <summary>Under the space's gate, or after its end.</summary>
    public void SetBarred(bool isBarred)
    {
        if (_isBarred != isBarred)
        {
            _isBarred = isBarred;
            _files.SetBarred(_host.Name, _isBarred);
            BarChanged?.Invoke();
            if (_isBarred)
            {
                ReplayLog.Barred(_logger, _host.Name);
            }
        }
    }

    private string? RefusalOf(ulong former, bool takesReplays) =>
        SuccessionContext.FactsOf(_membership.Current).RefusalToRestore(_host.Name, new(former), _isBarred, takesReplays);

    private void OnRecovered(bool allCanReplay)
    {
        _recovered.TrySetResult();
        SetBarred(!allCanReplay);
    }
}
