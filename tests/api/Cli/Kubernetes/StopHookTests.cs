using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Server.Tests.Workload;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Tests;

public sealed class StopHookTests : StandInCluster
{
    [Fact]
    public async Task Without_the_API_server_it_ends_within_the_grace_period_of_a_node_shutdown()
    {
        Server.Faults.Unavailable = int.MaxValue;
        RosterEntry self = new(1, "n1", "127.0.0.1:7100", "key");
        using KubeConnection kubernetes = new(new(Server.Address, Folder["ca"], Folder["token"]));
        using ApiClient own = new(Endpoint.Parse($"unix:{Folder["api.sock"]}"), new(null, null, null));
        using StringWriter output = new();
        StopHook hook = new(kubernetes, new("locks", "locks-cluster"), own, new RoundLog(output));

        await hook.RunAsync(() => new Enrollment("n1", self, self, "", "", ""), CancellationToken.None)
            .WaitAsync(TimeSpan.FromSeconds(8));

        Assert.Contains("Stopping without a drain", output.ToString(), StringComparison.Ordinal);
    }
}
