using System.Text.Json.Nodes;
using Cluster.Api.Server.Kubernetes;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using static Cluster.Membership.Protocol.ReleaseStepKind;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class ReleaseGoalTests : StandInCluster
{
    [Fact]
    public async Task Only_the_stopped_Node_and_the_pods_that_stay_on_it_are_no_longer_Ready()
    {
        Server.AddPod("n1", "static", mirror: true);
        Server.ChangeLastPod(pod => pod["status"] = Server.Node("n1")["status"]!.DeepClone());

        await ReleaseAsync(Owed);

        Assert.Equal([false, true, true], (await KubeNode.ListAsync(Api)).Select(node => node.IsReady));
        Server.ChangeLastPod(pod => Assert.Equal("False", KubeApi.Text(pod["status"]!["conditions"]![0], "status")));
    }

    [Fact]
    public async Task A_kubelet_that_reports_just_after_the_deletion_keeps_its_Node_Ready()
    {
        Server.Faults.BeforePatch = () => Server.Faults.BeforePatch = () => Report("n1", "new");

        Assert.Equal([Checked, Tainted, Skipped], await ReleaseAsync(Owed));
        Assert.True((await KubeNode.ListAsync(Api))[0].IsReady);
    }

    [Theory]
    [InlineData("", PodsDeleted)]
    [InlineData("patch pods/status", Delayed)]
    public async Task A_pod_with_a_finalizer_is_named_and_counts_only_once_it_has_failed(string forbidden, ReleaseStepKind end)
    {
        (Server.Faults.PodsStay, Server.Faults.Forbidden) = (true, [forbidden]);
        Server.ChangeLastPod(pod => pod["metadata"]!["finalizers"] = new JsonArray("example.com/job"));

        Assert.Equal(end, (await ReleaseAsync(Owed))[^1]);
        Assert.Contains("pod apps/db-0 (finalizer example.com/job)", Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", PodsDeleted)]
    [InlineData("patch nodes/status", Delayed)]
    public async Task A_release_is_done_only_if_its_taint_has_stayed(string forbidden, ReleaseStepKind end)
    {
        (Server.Faults.UntaintsReadyNodes, Server.Faults.Forbidden) = (true, [forbidden]);

        Assert.Equal(end, (await ReleaseAsync(Owed))[^1]);
        Assert.Equal(end == PodsDeleted, Server.IsTainted("n1"));
    }

    [Fact]
    public async Task One_try_gets_through_throttling_and_pods_that_fit_in_no_page()
    {
        Server.Faults.Throttled = 3;
        for (int i = 0; i < 11; i++)
        {
            Server.AddPod("n1", $"large-{i}");
            Server.ChangeLastPod(pod => pod["spec"]!["containers"] = new string('x', 1 << 20));
        }

        await ReleaseAsync(Owed);

        Assert.Equal("deleted 12 pods", Detail);
    }

    [Theory]
    [InlineData("old", -1, true)]
    [InlineData("old", 1, false)]
    [InlineData("new", -1, false)]
    public async Task A_lost_taint_is_set_again_unless_the_kubelet_has_reported(string boot, int minutes, bool isSet)
    {
        await ReleaseAsync(Owed);
        Change("n1", $$"""
            { "spec": { "taints": [] }, "status": { "nodeInfo": { "bootID": "{{boot}}" }, "conditions": [
              { "type": "Ready", "status": "True", "lastHeartbeatTime": "{{Time.Start.AddMinutes(minutes):O}}" }] } }
            """);

        await KeepAsync(new ReleaseKeeper(Contact));

        Assert.Equal((isSet, !isSet), (Server.IsTainted("n1"), (await KubeNode.ListAsync(Api))[0].IsReady));
    }

    [Fact]
    public async Task A_worker_that_stays_off_costs_no_request_beyond_the_list_of_Nodes()
    {
        await ReleaseAsync(Owed);
        ReleaseKeeper keeper = new(Contact);
        await KeepAsync(keeper);
        int before = Server.Requests.Count;

        await KeepAsync(keeper);

        Assert.Equal(["GET /api/v1/nodes"], Server.Requests.Skip(before));
    }

    [Fact]
    public async Task A_kubelet_that_reports_with_a_slow_clock_is_not_tainted_again()
    {
        await ReleaseAsync(Owed);
        ReleaseKeeper keeper = new(Contact);
        await KeepAsync(keeper);
        Change("n1", $$"""
            { "spec": { "taints": [] }, "status": { "conditions": [
              { "type": "Ready", "status": "True", "lastHeartbeatTime": "{{Time.Start.AddHours(-1):O}}" }] } }
            """);

        await KeepAsync(keeper);

        Assert.Equal((false, true), (Server.IsTainted("n1"), (await KubeNode.ListAsync(Api))[0].IsReady));
    }

    [Fact]
    public async Task The_rights_of_an_older_chart_still_release_the_pods()
    {
        Server.Faults.Forbidden = ["patch nodes/status", "patch pods/status"];

        Assert.Equal([Checked, Tainted, PodsDeleted], await ReleaseAsync(Owed));
        Assert.Empty(Server.PodsOf("n1"));
        Assert.Contains("nodes/status", Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Shipped)]
    public async Task One_try_outlasts_a_silent_webhook()
    {
        Server.Faults.DeletionTakes = TimeSpan.FromSeconds(11);

        Assert.Equal([Checked, Tainted, PodsDeleted], await ReleaseAsync(Owed));
    }

    private async Task KeepAsync(ReleaseKeeper keeper) => await keeper.KeepAsync(
        Api, (await KubeNode.ListAsync(Api))[0], (Owed, Time.Start), () => Task.FromResult<OwedRelease?>(Owed));
}
