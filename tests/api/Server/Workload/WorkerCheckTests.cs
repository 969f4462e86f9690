using System.Security.Cryptography;
using Cluster.Api.Server.Kubernetes;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class WorkerCheckTests : StandInCluster
{
    private static readonly Worker s_back = new(1, "n1", 20, "new", [Uuid]);

    [Fact]
    public async Task The_taint_stays_until_both_report_a_new_boot_and_nothing_old_is_left()
    {
        (Server.Faults.PodsStay, Server.Faults.NeverDetaches) = (true, true);
        Server.AddAttachment("n1", "csi-aaa");
        await ReleaseAsync(Owed);

        await StaysAsync(s_back with { BootId = "old" }, "has not rebooted");
        await StaysAsync(s_back, "another boot");
        Report("n1", "new");
        await StaysAsync(s_back, "pod apps/db-0");
        Server.Remove("db-0");
        await StaysAsync(s_back, "attachment csi-aaa");
        Server.Remove("csi-aaa");
        await StaysAsync(s_back with { Identities = [OtherUuid] }, "another machine");
        Assert.NotNull(await CheckAsync(s_back, acts: false));

        Assert.Null(await CheckAsync(s_back));
        Assert.Equal("example.com/gpu", KubeApi.Text(Assert.Single(Server.Node("n1")["spec"]!["taints"]!.AsArray()), "key"));
    }

    [Fact]
    public void A_taint_lasts_from_15_s_after_its_workers_return_until_it_is_removed()
    {
        LastingTaint taint = new();
        Worker tainted = s_back with { TaintedBy = 19 };
        bool Lasts(Worker worker, int second) => taint.IsAmong([worker], default(MonotonicTime) + TimeSpan.FromSeconds(second));

        Assert.False(Lasts(tainted with { IsSilent = true }, 0));
        Assert.False(Lasts(tainted, 60));
        Assert.True(Lasts(tainted, 75));
        Assert.False(Lasts(s_back, 76));
        Assert.False(Lasts(tainted, 77));
    }

    [Fact]
    public async Task A_volume_that_the_new_kubelet_uses_is_not_old()
    {
        Server.Faults.NeverDetaches = true;
        Server.AddAttachment("n1", $"csi-{Convert.ToHexStringLower(SHA256.HashData("vol-1csi.examplen1"u8))}");
        await ReleaseAsync(Owed);
        Report("n1", "new");
        Change("n1", """{ "status": { "volumesInUse": ["kubernetes.io/csi/csi.example^vol-1"] } }""");

        Assert.Null(await CheckAsync(s_back));
    }

    [Fact]
    public async Task A_controller_that_keeps_binding_pods_holds_up_neither_the_release_nor_the_removal()
    {
        Server.Faults.Replacements = int.MaxValue;
        await ReleaseAsync(Owed);
        Report("n1", "new");
        Server.ChangeLastPod(pod => pod["metadata"]!["creationTimestamp"] = "2000-01-01T00:00:00Z");
        await StaysAsync(s_back, "pod apps/db-0");

        Server.ChangeLastPod(pod => pod["metadata"]!["creationTimestamp"] = $"{DateTime.UtcNow.AddMinutes(1):s}Z");
        Assert.Null(await CheckAsync(s_back));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_taint_that_a_person_set_before_or_after_the_release_stays(bool isBefore)
    {
        await (isBefore ? Task.CompletedTask : ReleaseAsync(Owed));
        Change("n1", """{ "spec": { "taints": [{ "key": "node.kubernetes.io/out-of-service", "effect": "NoExecute" }] } }""");
        await (isBefore ? ReleaseAsync(Owed) : Task.CompletedTask);
        Report("n1", "new");

        Assert.Empty(Server.PodsOf("n1"));
        await StaysAsync(s_back, "did not set");
    }

    [Fact]
    public async Task A_second_failure_keeps_its_taint_from_a_daemon_that_knows_only_the_first()
    {
        await ReleaseAsync(Owed);
        Report("n1", "new");
        KubeNode stale = (await KubeNode.ListAsync(Api))[0];
        await ReleaseAsync(Owed with { BootId = "new" });

        Assert.NotNull(await WorkerCheck.UntaintAsync(s_back, stale, acts: true));
        await StaysAsync(s_back, "has not rebooted");
    }

    [Fact]
    [Tier(Tier.Default)]
    public async Task A_daemon_shows_a_missing_right_and_a_missing_Node_before_any_failure()
    {
        Server.Faults.Forbidden = ["delete pods"];
        await using ProcessNodes nodes = new(1)
        {
            Extra = $$"""
                kubernetes:
                  server: {{Server.Address}}
                  caFile: {{Folder["ca"]}}
                  tokenFile: {{Folder["token"]}}
                  nodeNames: { n1: absent }
                """,
        };
        await nodes.StartAsync(0);
        await nodes.AllUpAsync(0);

        string status = "";
        await Eventually.Holds(
            async () => (status = await nodes.GetAsync(0, "/v1/cluster")).Contains("n1 has no Node", StringComparison.Ordinal)
                && status.Contains("may not delete pods", StringComparison.Ordinal),
            "both findings",
            () => status);
    }

    private async Task StaysAsync(Worker worker, string reason)
    {
        Assert.Contains(reason, await CheckAsync(worker, acts: false), StringComparison.Ordinal);
        Assert.Contains(reason, await CheckAsync(worker), StringComparison.Ordinal);
        Assert.True(Server.IsTainted("n1"));
    }

    private async Task<string?> CheckAsync(Worker worker, bool acts = true)
    {
        KubeNode node = (await KubeNode.ListAsync(Api))[0];
        return (WorkerCheck.Mismatch(worker, node) ?? await WorkerCheck.UntaintAsync(worker, node, acts))?.Problem;
    }
}
