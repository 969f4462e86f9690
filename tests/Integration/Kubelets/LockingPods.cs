using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;
using Cluster.Tests.Support.Kubernetes;
using static Cluster.Integration.Tests.Kubelets.SharedWorkers;

namespace Cluster.Integration.Tests.Kubelets;

/// <summary>The chart's example as one Deployment on each of two workers. The pod that holds the lock writes to a log.</summary>
internal sealed class LockingPods(KubeGuests guests)
{
    private const string Selector = "app=lock-holder";

    public SharedLog Writes { get; } = new(guests, "locked");

    /// <summary>Starts the Deployments unless they run. Returns the worker that holds the lock, and the one that waits.</summary>
    public async Task<(Guest Holder, Guest Waiter)> RunAsync()
    {
        (Guest one, Guest other) = (guests.Workers[1], guests.Workers[2]);
        if ((await guests.PodsAsync(Selector)).Length == 0)
        {
            await one.RunAsync(
                $"chmod 777 {SharedLog.OnWorkers}; install -m 666 /dev/null {SharedLog.OnWorkers}/locked", Cancellation);
            await DeployAsync(one);
            await DeployAsync(other);
        }

        await GuestWait.UntilAsync(
            async () => (await guests.PodsAsync(Selector)).Count(pod => pod.IsReady()) == 2,
            () => "two locking pods", Cancellation);
        await UntilWritingAsync();
        return Writes.LastWorker == one.Name ? (one, other) : (other, one);
    }

    /// <summary>Waits for new writes, from the given worker if there is one, and checks that no two holders overlapped.</summary>
    public async Task UntilWritingAsync(Guest? holder = null)
    {
        int before = Writes.Lines.Count;
        await GuestWait.UntilAsync(
            () => Writes.Lines.Skip(before).Count(line => line.StartsWith(holder?.Name ?? "", StringComparison.Ordinal)) >= 4,
            () => $"writes under the lock {holder?.Name}",
            Cancellation);
        Assert.False(Writes.HasOverlap, "two pods wrote under the lock at once");
    }

    private async Task DeployAsync(Guest worker)
    {
        string example = Path.Combine(ProgramPaths.Checkout!, "helm/examples/lock-holder.yaml");
        JsonNode deployment =
            JsonNode.Parse(await guests.Api.RunAsync("kubectl", "create", "--dry-run=client", "-ojson", "-f", example))!;
        JsonNode spec = deployment["spec"]!, pod = spec["template"]!["spec"]!, container = pod["containers"]![0]!;
        deployment["metadata"]!["name"] = $"lock-{worker.Name}";
        spec["replicas"] = 1;
        spec["selector"]!["matchLabels"]!["worker"] = worker.Name;
        spec["template"]!["metadata"]!["labels"]!["worker"] = worker.Name;
        pod["nodeSelector"] = new JsonObject { ["kubernetes.io/hostname"] = worker.Name };
        pod["dnsPolicy"] = "Default";
        pod["volumes"]!.AsArray().Add(new { name = "data", hostPath = new { path = SharedLog.OnWorkers } });
        container["volumeMounts"]!.AsArray().Add(new { name = "data", mountPath = "/data" });
        container["env"]!.AsArray().Add(new { name = "NODE", value = worker.Name });
        container["args"] = new JsonArray(Writes.Script);
        await guests.Api.ApplyAsync(deployment.ToJsonString());
    }
}
