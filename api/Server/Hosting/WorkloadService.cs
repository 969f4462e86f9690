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
            NodeSurvey survey = new(context, new NodeId(daemon.Self.Id), cluster.ReadAsync, found => cluster.Kubernetes = found);
            await Task.WhenAll(
                new WorkloadReleaser(context).RunAsync(cancellation), survey.RunAsync(cancellation)).ConfigureAwait(false);
        }
    }
}
