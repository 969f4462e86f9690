using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Holds up the release of one closed session's locks while a recovery keeps releases back, because it sends them all in the
/// step that ends it. For one thread.
/// </summary>
internal sealed class ReleasePause(ServedSpace space) : IDisposable
{
    // A recovery that is stuck must not keep a session from closing.
    private const int LongestMs = 5000;

    private long? _untilMs;

    /// <summary>Under the gate, before a slice.</summary>
    public bool IsDue()
    {
        if (space.Host.Core.KeptReleases < LockSpaceHost.SliceSize || space.Host.IsEnded)
        {
            return false;
        }

        _untilMs ??= space.PauseTurn.TryEnter() ? Environment.TickCount64 + LongestMs : null;
        return Environment.TickCount64 < _untilMs;
    }

    public void Dispose()
    {
        if (_untilMs is not null)
        {
            space.PauseTurn.Exit();
        }
    }
}
