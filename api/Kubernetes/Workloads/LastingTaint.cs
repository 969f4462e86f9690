using Cluster.Consensus;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Finds a taint that stays after its worker's return. Only that is worth requests from every node.</summary>
internal sealed class LastingTaint
{
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(15);

    private MonotonicTime? _since;

    public bool IsAmong(Worker[] workers, MonotonicTime now)
    {
        _since = workers.Any(worker => worker is { IsSilent: false, TaintedBy: > 0 }) ? _since ?? now : null;
        return _since is { } since && now - since >= s_usual;
    }
}
