using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// How long a supervisor that stops for good waits to release its services. A node that still holds one can't leave, and would be
/// fenced during its reboot (L7). So the wait outlasts a loss of quorum that ends by itself.
/// </summary>
public sealed class ReleaseTimer(MonotonicTime start)
{
    private static readonly TimeSpan s_release = TimeSpan.FromSeconds(10);

    // Together they cover the fence of a peer, or the replacement of its hung daemon.
    private static readonly TimeSpan s_quorum = TimeSpan.FromSeconds(50);

    private MonotonicTime _busyAt = start;
    private MonotonicTime _hinderedAt = start;

    /// <param name="now">The time.</param>
    /// <param name="isBusy">An action is under way, which has a timeout of its own.</param>
    /// <param name="awaitsQuorum">The node holds a service, and its daemon runs. Commits can stall despite a lease.</param>
    public bool HasExpired(MonotonicTime now, bool isBusy, bool awaitsQuorum)
    {
        _busyAt = isBusy ? now : _busyAt;
        _hinderedAt = isBusy || (awaitsQuorum && now - _busyAt <= s_quorum) ? now : _hinderedAt;
        return now - _hinderedAt > s_release;
    }
}
