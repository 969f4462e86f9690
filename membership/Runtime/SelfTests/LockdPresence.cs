using Cluster.Consensus;

namespace Cluster.Runtime.SelfTests;

/// <summary>
/// Finds that a node has lost its lockd. The groups can't show that, because a lockd that joins its lock spaces on first use may
/// be in none. Safe for use from any thread.
/// </summary>
internal sealed class LockdPresence(bool isExpected, MonotonicTime start)
{
    // Longer than a restart takes.
    private static readonly TimeSpan s_lostAfter = TimeSpan.FromSeconds(10);

    // One that keeps failing at its start is as good as none.
    private static readonly TimeSpan s_settledAfter = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private (int Id, MonotonicTime Since) _process;
    private MonotonicTime? _missedSince = start;

    /// <summary>Whether a lockd has ever run on this node.</summary>
    public bool IsExpected { get; private set; } = isExpected;

    /// <param name="process">The lockd that is a client of the daemon; 0 for none.</param>
    /// <param name="now">This machine's clock.</param>
    public bool IsLost(int process, MonotonicTime now)
    {
        lock (_gate)
        {
            if (process != 0 && !IsExpected)
            {
                (IsExpected, _missedSince) = (true, now);
            }

            _process = _process.Id == process ? _process : (process, now);
            _missedSince = process != 0 && now - _process.Since >= s_settledAfter ? null : _missedSince ?? now;
            return IsExpected && now - _missedSince >= s_lostAfter;
        }
    }
}
