using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Finds the workers whose Nodes stay NotReady by a fault of their own, timed by this daemon's clock.</summary>
internal sealed class NotReadyWatch(TimeSpan limit, TimeProvider time)
{
    private Dictionary<ulong, long> _since = [];

    /// <param name="workers">Those that match their Nodes.</param>
    /// <param name="all">All Nodes of Kubernetes.</param>
    /// <param name="answeredFor">See <see cref="ApiContact"/>. A kubelet can't report while the API server is away.</param>
    public Worker[] Overdue(
        IReadOnlyList<(Worker Worker, KubeNode Node)> workers, IReadOnlyList<KubeNode> all, TimeSpan answeredFor)
    {
        // A reboot fixes neither a fault that many Nodes share, nor a Node that the last reboot did not make Ready.
        bool areFew = all.Count > 1 && all.Count(node => !node.IsReady) <= Math.Max(1, all.Count / 10);
        Worker[] failing =
        [
            .. from each in workers
               where areFew && each.Node is { IsReady: false, IsCordoned: false, Mark: null, HasForeignTaint: false }
               where each.Node.WasReady
               select each.Worker,
        ];
        long now = time.GetTimestamp();
        _since = failing.ToDictionary(each => each.Incarnation, each => _since.GetValueOrDefault(each.Incarnation, now));
        return [.. failing.Where(each => answeredFor >= limit && time.GetElapsedTime(_since[each.Incarnation], now) >= limit)];
    }
}
