using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Workers join and leave, with the chart's commands and privileges and with real daemons.</summary>
[Tier(Tier.Full)]
public sealed class EnrollmentTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    private const string Three = "a=1:up b=2:up c=3:up";

    [Fact]
    public async Task Workers_join_and_leave_with_their_nodes()
    {
        using var site = new WorkerSite(kubernetes, "scale");
        await FormAsync(site);

        await site.AddNodeAsync("d");
        NativePod pod = await site.PrepareAsync("d");
        File.Copy(site["c"].Token, pod.Token, overwrite: true);
        site.Enroll(pod);
        await site.LogsAsync("d", "enroll", "a pod on the Node c.scale may ask only for the name c.scale");
        ProcessResult read = await kubernetes.TryAsync(
            "kubectl", "get", "secret", "locks-cluster-ca", "-n", "scale", "--as=system:serviceaccount:scale:locks-cluster");
        Assert.Contains("Forbidden", read.Error, StringComparison.Ordinal);

        await site.StartAsync("d");
        await site.ShowsAsync("d", $"{Three} d=4:up", voters: 3);
        await kubernetes.RunAsync("kubectl", "delete", "node", site.NodeOf("d"));
        await site.LogsAsync("issuer", "issuer", "d.scale has no selected Node");
        await site.ShowsAsync("a", $"{Three} d=4:up:drained", voters: 3);
        await site.StopAsync("d");
        await site.ShowsAsync("a", Three, voters: 3);

        await site.KubectlAsync("label", "node", site.NodeOf("c"), "site-");
        await site.ShowsAsync("c", $"{Three}:drained", voters: 3);
        await site.KubectlAsync("label", "node", site.NodeOf("c"), "site=scale");
        await site.ShowsAsync("c", Three, voters: 3);

        // The majority goes at once, while no issuer runs.
        Assert.Equal(0, await site["issuer"].StopAsync("issuer"));
        await site.KubectlAsync("label", "node", site.NodeOf("a"), site.NodeOf("b"), "site-");
        await site.StopAsync("a", "b");
        await site.StartIssuerAsync();
        await site.ShowsAsync("c", "c=3:up", voters: 1);

        await site.AddNodeAsync("a");
        await site.StartAsync("a");
        await site.ShowsAsync("a", "a=5:up c=3:up", voters: 2);
    }

    [Fact]
    public async Task Workers_return_without_kubernetes_with_a_new_address_and_after_a_wipe()
    {
        using var site = new WorkerSite(kubernetes, "return");
        await FormAsync(site);

        await site.StopAsync("b");
        NativePod cutOff = await site.PrepareAsync("b");
        cutOff.ServerPort = FreePorts.Take();
        await site.RunAsync(cutOff);
        await site.ShowsAsync("b", Three, voters: 3);

        await site.StopAsync("a");
        await site.AddNodeAsync("a");
        await site.StartAsync("a");
        await site.ShowsAsync("a", Three, voters: 3);

        await site.StopAsync("a");
        Directory.Delete(site["a"].Local("/var/lib/cluster"), recursive: true);
        await site.StartAsync("a");
        await site.ShowsAsync("a", "a=4:up b=2:up c=3:up", voters: 3);

        // Removed while its pod runs on.
        await site["c"].StopAsync("clusterd");
        await site.KubectlAsync("label", "node", site.NodeOf("c"), "site-");
        await site.ShowsAsync("a", "a=4:up b=2:up", voters: 2);
        await site.KubectlAsync("label", "node", site.NodeOf("c"), "site=return");
        await site.KubectlAsync("wait", "--for=delete", $"pod/{site["c"].Name}", "--timeout=100s");
        await site.StartAsync("c");
        await site.ShowsAsync("c", "a=4:up b=2:up c=5:up", voters: 3);
    }

    [Fact]
    public async Task The_cluster_outlasts_an_uninstall_and_the_loss_of_its_ca()
    {
        using var site = new WorkerSite(kubernetes, "again");
        await FormAsync(site);
        string[] secret = ["get", "secret", "locks-cluster-ca", "-o", "jsonpath={.data}"];
        string authority = await site.KubectlAsync(secret);

        await kubernetes.RunAsync("helm", "uninstall", "locks", "-n", "again");
        await Task.WhenAll(site["a"].StopAsync("clusterd"), site["b"].StopAsync("clusterd"), site["c"].StopAsync("clusterd"));
        await site.InstallAsync();
        await site.InstallAsync();
        await site.StartIssuerAsync();
        await site.StartAsync("a", "b", "c");
        await site.ShowsAsync("a", Three, voters: 3);
        Assert.Equal(authority, await site.KubectlAsync(secret));

        // The new worker trusts only the new CA, so it joins only if the running daemons use renewed certificates.
        await site.KubectlAsync("delete", "secret/locks-cluster-ca", "configmap/locks-cluster-members");
        await site.InstallAsync();
        await site.AddNodeAsync("d");
        await site.StartAsync("d");
        await site.ShowsAsync("d", $"{Three} d=4:up", voters: 3);
        Assert.NotEqual(authority, await site.KubectlAsync(secret));

        // Once another cluster is published, a worker of this one stops, and does not start even without the API server.
        const string Other = """{ "initial": { "id": 1, "name": "z", "address": "127.0.0.1:1", "key": "z" }, "members": [] }""";
        var patch = new JsonObject { ["data"] = new JsonObject { ["members.json"] = Other } };
        await site.KubectlAsync("patch", "configmap/locks-cluster-members", "--patch", patch.ToJsonString());
        await site.KubectlAsync("wait", "--for=delete", $"pod/{site["a"].Name}", "--timeout=100s");
        NativePod next = await site.PrepareAsync("a");
        next.ServerPort = FreePorts.Take();
        site.Enroll(next);
        await site.LogsAsync("a", "enroll", $"{next.ServerPort} cannot be reached");
        Assert.NotEqual(0, await next.StopAsync("enroll"));
        Assert.False(File.Exists(next.Local("/var/lib/cluster/clusterd.yaml")));
    }

    [Fact]
    public async Task A_worker_reports_its_cordon_without_the_issuer()
    {
        using var site = new WorkerSite(kubernetes, "cordon");
        await FormAsync(site);
        Assert.Equal(0, await site["issuer"].StopAsync("issuer"));

        await site.KubectlAsync("cordon", site.NodeOf("b"));
        await site.LogsAsync("b", "renew", "b.cordon is cordoned");

        await site.KubectlAsync("uncordon", site.NodeOf("b"));
        await site.StartIssuerAsync();
        await site.LogsAsync("issuer", "issuer", "b.cordon is uncordoned");
        await site.StopAsync("b");
    }

    [Fact]
    public async Task A_worker_learns_by_a_watch_that_its_pod_is_deleted()
    {
        ControlPlane.SkipWithout();
        using var site = new WorkerSite(kubernetes, "deletion");
        await site.InstallAsync();
        await site.AddNodeAsync("a");
        await site.StartIssuerAsync();
        await site.StartAsync("a");
        await site.ShowsAsync("a", "a=1:up", voters: 1);

        await site.KubectlAsync("delete", "pod", site["a"].Name, "--wait=false");

        await site.LogsAsync("a", "renew", "is being deleted");
        Assert.True(File.Exists(site["a"].Local("/var/lib/cluster/pod-deleted")));
    }

    /// <summary>With a dead Node, and with two issuers that race for the CA and the bootstrap.</summary>
    private static async Task FormAsync(WorkerSite site)
    {
        ControlPlane.SkipWithout();
        await site.InstallAsync();
        await site.AddNodeAsync("0-dead", ready: "Unknown");
        await site.AddNodeAsync("a");
        await site.AddNodeAsync("b");
        await site.AddNodeAsync("c");
        await site.StartIssuerAsync();
        await site.StartIssuerAsync("rival");
        await site.StartAsync("a", "b", "c");
        await site.ShowsAsync("a", Three, voters: 3);
        site["rival"].Dispose();
    }
}
