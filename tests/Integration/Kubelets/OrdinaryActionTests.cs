using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;
using Cluster.Tests.Support.Kubernetes;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

/// <summary>Each action hits the worker on which a pod holds a lock, since that daemon can't simply leave.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedWorkers))]
public sealed class OrdinaryActionTests(SharedWorkers workers)
{
    private const string InRelease = $"-n {ChartRelease.Name}";

    [Fact]
    public Task Rollout_and_rollback() => workers.ActAsync(keepsLock: true, async (release, guests, worker) =>
    {
        await ReplacingAsync(
            guests, worker, _ => release.HelmAsync("upgrade", release.Chart, "--reuse-values", "--set", "podLabels.round=two"));
        await ReplacingAsync(guests, worker, _ => release.HelmAsync("rollback"));
    });

    [Theory]
    [InlineData("--wait=false")]
    [InlineData("--force --grace-period=0")]
    public Task A_deleted_pod(string options) => workers.ActAsync(keepsLock: true, (_, guests, worker) =>
        ReplacingAsync(guests, worker, pod => guests.KubectlAsync($"{InRelease} delete pod {pod} {options}")));

    [Fact]
    public Task An_evicted_pod() => workers.ActAsync(keepsLock: true, (_, guests, worker) => ReplacingAsync(guests, worker, pod =>
    {
        string file = Path.Combine(guests.Machines.Folder, "eviction.json");
        File.WriteAllText(file, $$"""{ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "{{pod}}" } }""");
        return guests.KubectlAsync($"create --raw /api/v1/namespaces/{ChartRelease.Name}/pods/{pod}/eviction -f {file}");
    }));

    [Fact]
    public Task A_failed_liveness_probe() => workers.ActAsync(keepsLock: true, async (_, guests, worker) =>
    {
        await worker.RunAsync(
            "daemon=$(pgrep --exact clusterd); kill -STOP $daemon; while [ -d /proc/$daemon ]; do sleep 1; done", Cancellation);
        Assert.Contains("failed liveness probe", await guests.KubectlAsync($"{InRelease} events"), StringComparison.Ordinal);
    });

    [Fact]
    public Task A_restart_of_the_kubelet() => workers.ActAsync(keepsLock: true, (_, _, worker) => worker.RunAsync(
        $"""
        svc stop kubelet; sleep {OrdinaryAction.PastTolerance.TotalSeconds}; svc start kubelet
        until curl -sf http://127.0.0.1:10248/healthz; do sleep 2; done
        """,
        Cancellation));

    [Fact]
    public Task Uninstall_and_install() => workers.ActAsync(keepsLock: true, async (release, guests, _) =>
    {
        await release.HelmAsync("uninstall");
        await GuestWait.UntilAsync(
            async () => await guests.PodsAsync(ChartRelease.Daemons) is [], () => "no daemons", Cancellation);
        await release.HelmAsync("install", release.Chart, "--values", release.Values);
        await release.UntilHealthyAsync(Cancellation);
        await guests.Api.RunAsync("helm", "test", ChartRelease.Name, "--namespace", ChartRelease.Name);
    });

    /// <summary>No pod locks on this worker, so its daemon leaves. A quota keeps the next pod away until the hang.</summary>
    [Fact]
    public Task A_worker_that_hangs_between_two_pods_is_fenced_and_released() => workers.RunAsync(
        async (release, guests) =>
        {
            Guest worker = guests.Workers[0];
            StatefulWriter writer = new(guests, "rolled");
            await writer.RunOnAsync(worker, Cancellation);
            await guests.KubectlAsync($"{InRelease} create quota pause --hard=pods=0");
            await release.UntilHealthyAsync(Cancellation);
            await guests.KubectlAsync(
                $"{InRelease} delete pod --selector={ChartRelease.Daemons} --field-selector=spec.nodeName={worker.Name}");
            JsonNode member = await release.UntilAsync(
                "the leave", guests.Beside(worker), $"/v1/nodes/{worker.Name}", node => node.Text("state") != "up", Cancellation);
            Assert.Equal("left", member.Text("state"));
            Assert.True(member.Text("labels.kubernetes-replacing").Length > 0, "the stop hook announced no next pod");
            FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Log);

            worker.Power.Hang();
            await guests.KubectlAsync($"{InRelease} delete quota pause");

            // The failover begins only when Kubernetes has missed the kubelet.
            Assert.True(await watch.RunAsync(2 * GuestWait.Deadline, Cancellation), "the failover did not end");
            Assert.Empty(watch.Faults);
            await guests.KubectlAsync("delete statefulset rolled");
        },
        powerCycles: 1);

    /// <summary>Runs an action on the name of a worker's daemon pod, and waits until another pod is ready in its place.</summary>
    private static async Task ReplacingAsync(KubeGuests guests, Guest worker, Func<string, Task> action)
    {
        async Task<JsonNode?> ReadyPodAsync() =>
            (await guests.PodsAsync(ChartRelease.Daemons)).SingleOrDefault(pod => pod.Worker() == worker.Name && pod.IsReady());
        JsonNode? old = null;
        await GuestWait.UntilAsync(async () => (old = await ReadyPodAsync()) is not null, () => "a ready pod", Cancellation);
        await action(old!.Name());
        await GuestWait.UntilAsync(
            async () => await ReadyPodAsync() is { } pod && pod.Uid() != old!.Uid(), () => "the next pod", Cancellation);
    }
}
