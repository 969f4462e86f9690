using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Holds up the release of one closed session's locks while operations wait for the end of a recovery or for the lease, because
/// one step carries them all out. For one thread.
/// </summary>
internal sealed class ReleasePause(ServedSpace space) : IDisposable
{
    // A recovery that is stuck must not keep a session from closing.
    private const int LongestMs = 5000;

    private long? _untilMs;

    /// <summary>Under the gate, before a slice.</summary>
    public bool IsDue()
    {
        if (space.Host.Core.KeptOperations < LockSpaceHost.SliceSize || space.Host.IsEnded)
        {
            Dispose();
            return false;
        }

        _untilMs ??= space.PauseTurn.TryEnter() ? Environment.TickCount64 + LongestMs : null;
        return Environment.TickCount64 < _untilMs;
    }

    public void Dispose()
    {
        if (_untilMs is not null)
        {
            _untilMs = null;
            space.PauseTurn.Exit();
        }
    }
}
