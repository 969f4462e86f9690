using System.Text.Json.Nodes;
using Cluster.Api.Server.Kubernetes;
using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using static Cluster.Membership.Protocol.ReleaseStepKind;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class ReleaseAttemptTests : StandInCluster
{
    [Fact]
    public async Task The_pods_are_deleted_after_two_reads_and_the_taint()
    {
        Server.AddPod("n1", "static", mirror: true);
        Server.AddPod("n2", "db-1", "StatefulSet");

        Assert.Equal([Checked, Tainted, PodsDeleted], await ReleaseAsync(Owed));

        Assert.Equal(
            ["GET", "GET", "PATCH", "DELETE", "GET", "GET", "PATCH", "GET", "GET"],
            Server.Requests.Select(each => each.Split(' ')[0]));
        Assert.Equal((true, "static", "db-1"), (Server.IsTainted("n1"), Server.PodsOf("n1")[0], Server.PodsOf("n2")[0]));
    }

    [Fact]
    public async Task The_pods_of_StatefulSets_come_first()
    {
        Server.AddPod("n2", "web", "ReplicaSet");
        Server.AddPod("n2", "db-1", "StatefulSet");

        Assert.Equal(["db-1", "web"], (await KubeNode.ReadAsync(Api, "n2")).Pods.Select(pod => pod.Path.Split('/')[^1]));
    }

    [Theory]
    [InlineData("""{ "operator": "Exists" }""", 1)]
    [InlineData("""{ "key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "tolerationSeconds": 5 }""", 1)]
    [InlineData("""{ "key": "node.kubernetes.io/out-of-service", "value": "other" }""", 0)]
    [InlineData("""{ "operator": "Exists", "effect": "NoSchedule" }""", 0)]
    [InlineData("""{ "key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute" }""", 0)]
    public async Task A_pod_stays_only_if_the_kubelet_would_start_it_again(string toleration, int left)
    {
        Server.ChangeLastPod(pod => pod["spec"]!["tolerations"] = JsonNode.Parse($"[{toleration}]"));

        await ReleaseAsync(Owed);

        Assert.Equal(left, Server.PodsOf("n1").Length);
    }

    [Theory]
    [InlineData("n1", "old", OtherUuid, Refused)]
    [InlineData("n1", "", Uuid, Refused)]
    [InlineData("n1", "older", Uuid, Refused)]
    [InlineData("n9", "old", Uuid, Skipped)]
    public async Task Evidence_of_another_machine_or_boot_changes_nothing(
        string name, string boot, string uuid, ReleaseStepKind step)
    {
        Assert.Equal([step], await ReleaseAsync(Owed with { NodeName = name, BootId = boot, Identities = [uuid] }));
        AssertUntouched();
    }

    [Fact]
    public async Task A_daemon_that_is_overtaken_by_a_new_boot_changes_nothing()
    {
        Server.Faults.BeforePatch = () => Report("n1", "new");

        Assert.Equal([Refused], await ReleaseAsync(Owed));
        Assert.Equal([Refused], await ReleaseAsync(Owed with { IsHeldOff = false }));
        AssertUntouched();
    }

    [Fact]
    public async Task A_machine_that_may_run_gets_time_to_report_after_an_outage_or_a_pause()
    {
        OwedRelease owed = Owed with { IsHeldOff = false };
        Contact.Answered();
        Contact.Failed();
        foreach (int second in (int[])[30, 59, 100, 129])
        {
            Time.SetUtcNow(Time.Start.AddSeconds(second));
            Assert.Equal([Delayed], await ReleaseAsync(owed));
        }

        AssertUntouched();
        Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Contains(PodsDeleted, await ReleaseAsync(owed));
    }

    [Fact]
    public async Task A_later_try_finishes_despite_conflicts_a_new_token_and_a_late_pod()
    {
        Server.Faults.Forbidden = ["delete pods"];
        await Assert.ThrowsAsync<HttpFailure>(() => ReleaseAsync(Owed));
        (Server.Faults.Forbidden, Server.Faults.Conflicts, Server.Faults.Replacements) = ([], 2, 1);
        await File.WriteAllTextAsync(Folder["token"], Server.Token = "renewed", TestContext.Current.CancellationToken);

        Assert.Equal([PodsDeleted], await ReleaseAsync(Owed with { IsTainted = true }));

        Assert.Empty(Server.PodsOf("n1"));
        Assert.Equal(2, Server.Node("n1")["spec"]!["taints"]!.AsArray().Count);
    }

    [Theory]
    [InlineData(OtherUuid, "second", Evidence.ObservedOff, PodsDeleted)]
    [InlineData(OtherUuid, "third", Evidence.ObservedOff, Refused)]
    [InlineData(OtherUuid, "second", Evidence.SelfFenced, Refused)]
    [InlineData(Uuid, "second", Evidence.ObservedOff, Refused)]
    public async Task A_boot_without_a_daemon_is_released_if_it_was_seen_with_a_unique_UUID_before_the_power_off(
        string uuid, string bootNow, Evidence evidence, ReleaseStepKind end)
    {
        Change("n1", $$"""{ "status": { "nodeInfo": { "systemUUID": "{{uuid}}", "bootID": "second" } } }""");
        EarlierBoots boots = new();
        boots.Note(await KubeNode.ListAsync(Api), [new Worker(1, "n1", 20, "old", [uuid])], name => name);
        Report("n1", bootNow);

        ReleaseStepKind[] steps = await ReleaseAsync(Owed with { Identities = [uuid], Evidence = evidence }, boots.Of("n1"));

        Assert.Equal((end, end == PodsDeleted), (steps[^1], Server.IsTainted("n1")));
    }

    [Fact]
    public async Task A_boot_without_a_daemon_is_not_released_once_the_machine_may_run_again()
    {
        Report("n1", "second");

        Assert.Equal([Refused], await ReleaseAsync(Owed with { Evidence = Evidence.ObservedOff, IsHeldOff = false }, "second"));
        AssertUntouched();
    }

    private void AssertUntouched() => Assert.Equal((false, 1), (Server.IsTainted("n1"), Server.PodsOf("n1").Length));
}
