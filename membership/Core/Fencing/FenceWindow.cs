using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// How long what began to act counts in the governor's window, by this process's clock. It counts from when this process first saw it: nobody can tell how long it has counted already,
/// so the window is never shorter than it should be.
/// </summary>
internal sealed class FenceWindow(ClusterState state)
{
    private readonly SortedDictionary<ulong, MonotonicTime> _since = [];
    private LogIndex _notedAt;

    /// <summary>Begins to count anew.</summary>
    public void Reset()
    {
        _since.Clear();
        _notedAt = default;
    }

    /// <summary>Notes what began to act, and forgets what the cluster does not count any more.</summary>
    public void Tick(MonotonicTime now)
    {
        if (state.FencesInWindow.Count + _since.Count == 0 || _notedAt == state.AppliedIndex)
        {
            return;
        }

        _notedAt = state.AppliedIndex;
        foreach (ulong index in state.FencesInWindow)
        {
            _since.TryAdd(index, now);
        }

        foreach (ulong gone in _since.Keys.Where(index => !state.FencesInWindow.Contains(index)).ToArray())
        {
            _since.Remove(gone);
        }
    }

    /// <summary>Up to which index the window is over; 0 for none.</summary>
    public ulong PassedThrough(MonotonicTime now)
    {
        ulong passed = 0;
        foreach ((ulong index, MonotonicTime since) in _since)
        {
            if (now >= since + state.Settings.Values.Fencing.Window)
            {
                passed = index;
            }
        }

        return passed;
    }
}
