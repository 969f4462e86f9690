using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Finds the workers whose Nodes stay NotReady by a fault of their own, timed by this daemon's clock.</summary>
/// <param name="limit">The configured one. Without it, only workers whose daemons are gone too are found.</param>
/// <param name="time">The clock.</param>
internal sealed class NotReadyWatch(TimeSpan? limit, TimeProvider time)
{
    /// <summary>After so long, Kubernetes itself evicts the pods of a Node that is NotReady.</summary>
    private static readonly TimeSpan s_eviction = TimeSpan.FromMinutes(5);

    // By Node. Kubernetes overwrites the kubelet's announcement once it stops hearing it.
    private readonly HashSet<string> _shuttingDown = new(StringComparer.Ordinal);
    private Dictionary<ulong, long> _since = [];

    /// <param name="workers">Those that match their Nodes.</param>
    /// <param name="all">All Nodes of Kubernetes.</param>
    /// <param name="answeredFor">See <see cref="ApiContact"/>. A kubelet can't report while the API server is away.</param>
    public Worker[] Overdue(
        IReadOnlyList<(Worker Worker, KubeNode Node)> workers, IReadOnlyList<KubeNode> all, TimeSpan answeredFor)
    {
        _shuttingDown.IntersectWith(all.Where(node => !node.IsReady).Select(node => node.Name));
        _shuttingDown.UnionWith(all.Where(node => node.IsShuttingDown).Select(node => node.Name));

        // A reboot fixes neither a fault that many Nodes share, nor a Node that the last reboot did not make Ready.
        bool areFew = all.Count > 1 && all.Count(node => !node.IsReady) <= Math.Max(1, all.Count / 10);
        Worker[] failing =
        [
            .. from each in workers
               where areFew && each.Node is { IsReady: false, IsCordoned: false, Mark: null, HasForeignTaint: false }
               where !_shuttingDown.Contains(each.Node.Name) && IsWatched(each.Worker, each.Node)
               select each.Worker,
        ];
        long now = time.GetTimestamp();
        _since = failing.ToDictionary(each => each.Incarnation, each => _since.GetValueOrDefault(each.Incarnation, now));
        TimeSpan wait = limit ?? s_eviction;
        return
        [
            .. failing.Where(each => each.IsBetweenPods
                ? answeredFor >= ReleaseAttempt.ReportTime
                : answeredFor >= wait && time.GetElapsedTime(_since[each.Incarnation], now) >= wait),
        ];
    }

    /// <summary>A healthy worker that can't reach the API server is NotReady too, and gets no new pod for its daemon.</summary>
    private bool IsWatched(Worker worker, KubeNode node) =>
        worker.IsBetweenPods ? node.IsUnheard : limit is null ? worker.IsSilent && node.HasLostRuntime : node.WasReady;
}
