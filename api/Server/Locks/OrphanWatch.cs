using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Locks;

/// <summary>
/// Finds the orphans that keep requests waiting. Only the lock managers know them, so they are asked, but only while the health
/// status is being read. No reader waits for a manager that is stuck.
/// </summary>
internal sealed class OrphanWatch(ICluster cluster)
{
    private const int SpacesAtOnce = 8;

    private static readonly TimeSpan s_maxWait = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly LockInspector _inspector = new(cluster);
    private readonly ConcurrentDictionary<string, LockWaitDocument[]> _found = new();
    private Task _search = Task.CompletedTask;
    private long _searchedAt;
    private long _readAt;
    private int _members;

    /// <summary>The waits for orphans, by lock space, as of the latest search.</summary>
    public IReadOnlyDictionary<string, LockWaitDocument[]> Found => _found;

    /// <summary>Starts a search if one is due. A reader that polls does not wait for it: its next read has the result.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        Task awaited = Task.CompletedTask;
        lock (_gate)
        {
            if (_search.IsCompleted && Stopwatch.GetElapsedTime(_searchedAt) >= s_pause + (_members * s_pausePerMember))
            {
                _searchedAt = Stopwatch.GetTimestamp();
                _search = Task.Run(SearchAsync, CancellationToken.None);
                awaited = Stopwatch.GetElapsedTime(_readAt) >= s_pause ? _search : awaited;
            }

            _readAt = Stopwatch.GetTimestamp();
        }

        await awaited.WaitAsync(s_maxWait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // It fails only if the node's loop does not answer, which its readers find out themselves.
    private async Task SearchAsync()
    {
        ClusterDocument now = await cluster.ReadAsync(CancellationToken.None).ConfigureAwait(false);
        GroupDocument[] spaces = [.. now.Groups.Where(group => group.Kind == "lockd")];
        _members = spaces.Sum(space => space.Members.Count);
        foreach (string gone in _found.Keys.Except(spaces.Select(space => space.Name)))
        {
            _found.TryRemove(gone, out _);
        }

        await Parallel.ForEachAsync(
            spaces,
            new ParallelOptions { MaxDegreeOfParallelism = SpacesAtOnce },
            async (space, cancellation) => _found[space.Name] =
                await _inspector.ReadWaitsForOrphansAsync(now, space, cancellation).ConfigureAwait(false)).ConfigureAwait(false);
    }
}
