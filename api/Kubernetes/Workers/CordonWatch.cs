using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Contract;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>
/// Labels this worker's member as soon as its Node is cordoned, so that lockd leaves before a reset kills it. The issuer, which
/// removes the label, would be too late: it polls, and the same drain may evict it.
/// </summary>
internal sealed class CordonWatch(KubeConnection kubernetes, StateFolder folder, RoundLog log)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_minInterval = TimeSpan.FromSeconds(2);

    public async Task RunAsync(string socket, CancellationToken cancellation)
    {
        using var own = new ApiClient(Endpoint.Parse($"unix:{socket}"), new Access(null, null, null));
        while (true)
        {
            Task interval = Task.Delay(s_minInterval, cancellation);
            log.NextRound();
            await log.TryAsync(() => LabelWhenCordonedAsync(own, cancellation)).ConfigureAwait(false);
            await interval.ConfigureAwait(false);
        }
    }

    private async Task<bool> LabelWhenCordonedAsync(ApiClient own, CancellationToken cancellation)
    {
        if (folder.Read() is not { } stored
            || !await kubernetes.Begin(s_deadline, cancellation)
                .WatchForAsync("api/v1/nodes", $"metadata.name={stored.Node},spec.unschedulable=true").ConfigureAwait(false))
        {
            return false;
        }

        (NodeDocument member, _) =
            await own.GetAsync($"/v1/nodes/{stored.Self.Name}", ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
        if (!member.Labels.ContainsKey(Membership.NodeLabels.Cordoned))
        {
            await MemberApi.CordonAsync(own, member, on: true, cancellation).ConfigureAwait(false);
            log.Write($"{member.Name} is cordoned.");
        }

        return true;
    }
}
