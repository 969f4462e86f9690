using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Consensus;
using Cluster.Runtime;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>The daemon's work on Kubernetes. Leases, fencing and locks wait for none of it.</summary>
internal static class WorkloadService
{
    public static async Task RunAsync(
        DaemonConfiguration daemon, NodeRuntime runtime, RuntimeCluster cluster, ILogger log, CancellationToken cancellation)
    {
        if (daemon.Kubernetes is { } configuration)
        {
            using WorkloadContext context = new(configuration, runtime, log);
            NodeId self = new(daemon.Self.Id);
            KubeletLeases leases = new(context, self);
            NodeSurvey survey = new(context, self, cluster.ReadAsync, all => cluster.Kubernetes = [.. all, .. leases.Findings]);
            WorkloadReleaser releaser = new(context);
            await Task.WhenAll(releaser.RunAsync(cancellation), survey.RunAsync(cancellation), leases.RunAsync(cancellation))
                .ConfigureAwait(false);
        }
    }
}
