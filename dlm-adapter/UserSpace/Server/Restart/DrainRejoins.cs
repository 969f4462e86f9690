using System.Collections.Concurrent;
using Cluster.Client;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The lock spaces of a former lockd to which no client has returned in time, although the daemon may still wait for a holder. A
/// drain must not end lockd while it does. During a drain the daemon admits a member only in that case, so the join is the
/// question.
/// </summary>
internal sealed class DrainRejoins(IMembershipClient membership, LockdSettings settings, ServedSpaces spaces)
{
    // The named lock spaces are among them because a start during a drain does not join those while holders are awaited.
    private readonly ConcurrentQueue<string> _names = new(spaces.Marked is [_, ..] marked ? marked.Union(settings.Spaces) : []);
    private volatile bool _isComplete;

    public bool AwaitsHolders => !_names.IsEmpty;

    /// <summary>Ignored once <see cref="RunAsync"/> has begun.</summary>
    public void Add(string space)
    {
        if (!_isComplete)
        {
            _names.Enqueue(space);
        }
    }

    /// <summary>When the former lockd's records are dealt with: waits for a drain, and then tries each join once.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _isComplete = true;
        try
        {
            _ = _names.IsEmpty || await membership.SnapshotsAsync(stop)
                .AnyAsync(seen => seen.Find(seen.Self) is { IsDraining: true }, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return;
        }

        for (; _names.TryPeek(out string? name); _names.TryDequeue(out _))
        {
            using SpaceUse use = await spaces.UseAsync(name, stop, isReplay: true).ConfigureAwait(false);
        }
    }
}
