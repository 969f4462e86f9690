using System.Text.Json.Nodes;
using Cluster.Tests.Support.Kubernetes;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

/// <summary>The worker on which a pod holds a lock is taken out of use, so the lock must move without a fence.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedWorkers))]
public sealed class LeavingWorkerTests(SharedWorkers workers)
{
    /// <summary>Its packets go to a router that does not exist, so a request gets no error either.</summary>
    private const string SilenceApiServer = $"""
        ip neighbour add 10.77.0.250 lladdr 52:54:00:77:00:fa dev eth0
        ip route add {KubeServer.ServiceAddress} via 10.77.0.250
        if curl -sk --max-time 5 https://{KubeServer.ServiceAddress}; then exit 1; fi
        """;

    [Fact]
    public Task Drain() => workers.ActAsync(keepsLock: false, async (_, guests, worker) =>
    {
        await guests.KubectlAsync($"drain {worker.Name} --ignore-daemonsets --delete-emptydir-data --timeout=3m");
        await Task.Delay(OrdinaryAction.PastTolerance, Cancellation);
        await guests.KubectlAsync($"uncordon {worker.Name}");
    });

    /// <summary>The test itself switches the worker off, and on again when every wait for a silent worker has run out.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task A_graceful_node_shutdown(bool reachesApiServer) => workers.ActAsync(
        keepsLock: false,
        async (release, guests, worker) =>
        {
            await GracefulShutdown.EnableAsync(worker, Cancellation);
            await release.UntilHealthyAsync(Cancellation);
            if (!reachesApiServer)
            {
                await worker.RunAsync(SilenceApiServer, Cancellation);
            }

            await GracefulShutdown.RunAsync(worker, Cancellation);
            worker.Power.Off();

            await new LockingPods(guests).UntilWritingAsync();
            await Task.Delay(TimeSpan.FromSeconds(60) + OrdinaryAction.PastTolerance, Cancellation);
            JsonNode member = await release.UntilAsync(
                "the member", guests.Beside(worker), $"/v1/nodes/{worker.Name}", _ => true, Cancellation);
            Assert.Equal("left", member.Text("state"));
            Assert.False((await guests.NodeAsync(worker)).IsOutOfService());
            worker.Power.On();
        },
        powerCycles: 1);

    [Fact]
    public Task Scale_down_and_up() => workers.ActAsync(keepsLock: false, async (release, guests, worker) =>
    {
        await guests.KubectlAsync($"label node {worker.Name} fenced-");
        await release.UntilAsync(
            "the member's removal",
            guests.Beside(worker),
            "/v1/cluster",
            cluster => cluster.Each("nodes").All(node => node.Text("name") != worker.Name),
            Cancellation);
        await new LockingPods(guests).UntilWritingAsync();
        await guests.KubectlAsync($"label node {worker.Name} {ChartRelease.Selected}");
    });

    /// <summary><c>kubeadm reset</c> stops the kubelet and kills the containers. The Node is deleted only afterwards.</summary>
    [Fact]
    public Task Scale_down_in_the_order_of_kubeadm() => workers.ActAsync(keepsLock: false, async (release, guests, worker) =>
    {
        await guests.KubectlAsync($"drain {worker.Name} --ignore-daemonsets --delete-emptydir-data --timeout=3m");
        await worker.RunAsync("svc stop kubelet; echo 1 >/sys/fs/cgroup/kubepods/cgroup.kill; sleep 90", Cancellation);
        JsonNode cluster = await release.UntilAsync("the status", guests.Beside(worker), "/v1/cluster", _ => true, Cancellation);
        Assert.All(cluster.Each("groups"), group =>
        {
            Assert.NotEqual("stopped", group.Text("state"));
            Assert.DoesNotContain(group.Each("members"), each => each.Text("node") == worker.Name);
        });
        await new LockingPods(guests).UntilWritingAsync();
        await guests.KubectlAsync($"delete node {worker.Name}");
        await Task.Delay(OrdinaryAction.PastTolerance, Cancellation);

        await worker.RunAsync("svc start kubelet", Cancellation);
        await guests.UntilNodesAreReadyAsync(Cancellation);
        await guests.KubectlAsync($"label node {worker.Name} {ChartRelease.Selected}");
    });
}
