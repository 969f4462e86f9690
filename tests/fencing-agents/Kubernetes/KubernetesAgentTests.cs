using System.Text.Json.Nodes;
using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Kubernetes.Tests;

public sealed class KubernetesAgentTests
{
    private const string Uuid = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";

    [Fact]
    public async Task A_cut_is_evidence_once_the_storage_has_confirmed_every_detachment()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        var off = await device.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.FabricCut, Power: PowerState.Unknown }, off.Detail);
        Assert.Contains("2 volumes", off.Detail, StringComparison.Ordinal);
        Assert.True(device.Server.IsTainted("n1"));
        Assert.True((bool)device.Server.Node("n1")["spec"]!["unschedulable"]!);
        Assert.Equal(["agent-x", "kube-proxy-n1"], device.Server.PodsOf("n1"));
        Assert.Equal(["db-1"], device.Server.PodsOf("n2"));
        Assert.False(device.Server.IsTainted("n2"));
        Assert.Empty(device.Server.Complaints);

        // Cordon and taint are one change, before any deletion.
        var patched = device.Server.Requests.ToList().FindIndex(request => request == "PATCH /api/v1/nodes/n1");
        Assert.True(patched >= 0 && patched < device.Server.Requests.ToList().FindIndex(request => request.StartsWith("DELETE", StringComparison.Ordinal)));
        Assert.Single(device.Server.Requests, request => request.StartsWith("PATCH", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Other_taints_are_kept_and_letting_in_takes_off_only_ours()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        await device.RunAsync(FenceAction.Off);
        Assert.Equal(["example.com/gpu", "node.kubernetes.io/out-of-service"], Taints(device));
        var on = await device.RunAsync(FenceAction.On);
        Assert.True(on is { Succeeded: true, Evidence: FenceEvidence.None }, on.Detail);
        Assert.Equal(["example.com/gpu"], Taints(device));
        Assert.Null(device.Server.Node("n1")["spec"]!["unschedulable"]);
        Assert.Empty(device.Server.Node("n1")["metadata"]!["annotations"]!.AsObject());
    }

    [Fact]
    public async Task A_cordon_that_was_there_before_stays_when_the_node_is_let_in()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Change("n1", new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = true } });
        await device.RunAsync(FenceAction.Off);
        await device.RunAsync(FenceAction.On);
        Assert.True((bool)device.Server.Node("n1")["spec"]!["unschedulable"]!);
    }

    [Fact]
    public async Task Not_ready_tainted_and_empty_is_no_evidence_while_a_volume_is_attached()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.NeverDetaches = true;
        var off = await device.RunAsync(FenceAction.Off, seconds: ShortDeadline.Seconds);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.TimedOut), (off.Succeeded, off.Evidence, off.Failure));
        Assert.Contains("csi-aaa", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_attached_volumes_cannot_be_proven_cut_off_and_is_left_alone()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Server.AddPod("n1", "web-1");
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Device), (off.Succeeded, off.Evidence, off.Failure));
        Assert.False(device.Server.IsTainted("n1"));
        Assert.Equal(["web-1"], device.Server.PodsOf("n1"));
    }

    [Fact]
    public async Task A_cut_that_another_executor_began_is_carried_on()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.NeverDetaches = true;
        await device.RunAsync(FenceAction.Off, seconds: 1);
        device.Server.Faults.NeverDetaches = false;
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((true, FenceEvidence.FabricCut), (off.Succeeded, off.Evidence));

        // Again when everything is gone already: the record says that there was something to detach.
        Assert.Equal(FenceEvidence.FabricCut, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    [Fact]
    public async Task A_record_of_a_cut_that_was_taken_back_proves_nothing()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        await device.RunAsync(FenceAction.Off);
        device.Server.Change("n1", new JsonObject { ["spec"] = new JsonObject { ["taints"] = new JsonArray() } });
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
    }

    [Fact]
    public async Task A_taint_that_is_taken_off_meanwhile_is_noticed()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.TaintIsTakenOff = true;
        var off = await device.RunAsync(FenceAction.Off, seconds: 2);
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
    }

    [Fact]
    public async Task By_default_the_node_is_only_cordoned_and_a_person_has_to_look()
    {
        await using var device = await KubernetesDevice.StartAsync(cuts: false);
        device.Work();
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.NeedsHuman), (off.Succeeded, off.Evidence, off.Failure));
        Assert.True((bool)device.Server.Node("n1")["spec"]!["unschedulable"]!);
        Assert.False(device.Server.IsTainted("n1"));
        Assert.Equal(4, device.Server.PodsOf("n1").Length);
        Assert.Empty(device.Server.Complaints);
    }

    [Fact]
    public async Task Status_and_probe_report_off_only_while_the_cut_is_complete()
    {
        await using var device = await KubernetesDevice.StartAsync();
        async Task<(PowerState, PowerState)> ReadAsync() =>
            ((await device.RunAsync(FenceAction.Status)).Power, (await device.ProbeAsync()).Power);
        device.Work();
        Assert.Equal((PowerState.On, PowerState.On), await ReadAsync());

        device.Server.Faults.NeverDetaches = true;
        await device.RunAsync(FenceAction.Off, seconds: 0.5);
        Assert.Equal((PowerState.On, PowerState.On), await ReadAsync());

        device.Server.Faults.NeverDetaches = false;
        await device.RunAsync(FenceAction.Off);
        Assert.Equal((PowerState.Off, PowerState.Off), await ReadAsync());
        var status = await device.RunAsync(FenceAction.Status);
        Assert.Equal(FenceEvidence.None, status.Evidence);
        Assert.Contains("not ready, cordoned, tainted out of service", status.Detail, StringComparison.Ordinal);

        await device.RunAsync(FenceAction.On);
        Assert.Equal((PowerState.On, PowerState.On), await ReadAsync());
    }

    [Fact]
    public async Task Busy_servers_conflicts_and_replaced_pods_are_worked_through()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.PageSize = 1;
        device.Server.Faults.Unavailable = 2;
        device.Server.Faults.Conflicts = 2;
        device.Server.Faults.Replacements = 2;
        var off = await device.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.FabricCut }, off.Detail);
        Assert.Equal(["example.com/gpu", "node.kubernetes.io/out-of-service"], Taints(device));
    }

    [Fact]
    public async Task Pods_that_stay_keep_the_cut_from_being_evidence()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.PodsStay = true;
        var off = await device.RunAsync(FenceAction.Off, seconds: ShortDeadline.Seconds);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.TimedOut), (off.Succeeded, off.Evidence, off.Failure));
        Assert.Contains("2 pods", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_list_that_cannot_be_read_is_no_empty_list()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.ListsAreBroken = true;
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Device), (off.Succeeded, off.Evidence, off.Failure));
    }

    [Fact]
    public async Task A_node_that_kubernetes_does_not_know_is_not_taken_for_stopped()
    {
        await using var device = await KubernetesDevice.StartAsync(true, ("node", "gone"));
        foreach (var action in new[] { FenceAction.Off, FenceAction.On, FenceAction.Status })
        {
            var result = await device.RunAsync(action);
            Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (result.Succeeded, result.Evidence, result.Failure));
        }
    }

    [Fact]
    public async Task A_probe_asks_for_every_right_that_an_off_takes_and_for_the_identity_and_changes_nothing()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        var probe = await device.ProbeAsync(Uuid.ToUpperInvariant());
        Assert.True(probe.IsSound, probe.Detail);
        Assert.Equal((ProbeVerdict.Good, ProbeVerdict.Good, Uuid), (probe.Privilege, probe.Identity, probe.SeenIdentity));
        Assert.All(device.Server.Requests, request => Assert.True(
            request.StartsWith("GET", StringComparison.Ordinal) || request.EndsWith("selfsubjectaccessreviews", StringComparison.Ordinal), request));
        var stranger = await device.ProbeAsync("11111111-2222-4333-8444-555555555555");
        Assert.Equal((ProbeVerdict.Bad, FenceFailure.WrongTarget), (stranger.Identity, stranger.Failure));
    }

    [Theory]
    [InlineData("patch nodes")]
    [InlineData("delete pods")]
    [InlineData("list volumeattachments")]
    public async Task A_right_that_is_missing_is_found_before_any_fence_and_named(string right)
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Work();
        device.Server.Faults.Forbidden = [right];
        var probe = await device.ProbeAsync();
        Assert.Equal((false, ProbeVerdict.Bad, FenceFailure.Privilege), (probe.IsSound, probe.Privilege, probe.Failure));
        Assert.Contains(right, probe.Detail, StringComparison.Ordinal);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Privilege), (off.Succeeded, off.Evidence, off.Failure));
    }

    [Fact]
    public async Task A_renewed_token_takes_effect_and_none_is_shown()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.WriteToken("old-token-old-token");
        var refused = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Authentication), (refused.Succeeded, refused.Failure));
        Assert.DoesNotContain("old-token", refused.ToString(), StringComparison.Ordinal);
        device.WriteToken(device.Server.Token);
        Assert.True((await device.RunAsync(FenceAction.Status)).Succeeded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_servers_certificate_may_be_pinned_and_another_is_sent_no_token(bool right)
    {
        await using var device = await KubernetesDevice.StartAsync();
        await using var agent = new KubernetesAgentFactory().Create(
            new FenceDevice("dev1", "kubernetes", ["n1"], new Dictionary<string, string>
            {
                ["server"] = device.Server.Address.ToString(),
                ["fingerprint"] = right ? device.Server.Fingerprint : new string('0', 64),
                ["token"] = "env:TOKEN",
            }),
            new FixedSecret(device.Server.Token));
        var status = await agent.ExecuteAsync(new FenceRequest("n1", FenceAction.Status, TimeSpan.FromSeconds(20)), TestContext.Current.CancellationToken);
        Assert.Equal((right, right ? FenceFailure.None : FenceFailure.Configuration), (status.Succeeded, status.Failure));
        Assert.Equal(right ? 1 : 0, device.Server.Requests.Count);
    }

    [Fact]
    public async Task Its_nodes_are_listed_with_what_they_say_of_themselves()
    {
        await using var device = await KubernetesDevice.StartAsync();
        Assert.Equal([("n1", Uuid), ("n2", Uuid)], (await device.ListAsync()).Targets.Select(target => (target.Plug, target.Alias)));
    }

    [Theory]
    [InlineData("server", "http://192.0.2.1")]
    [InlineData("server", "https://user:word@192.0.2.1")]
    [InlineData("evidence", "not-ready")]
    [InlineData("tokenFile", "relative")]
    [InlineData("caFile", "relative")]
    [InlineData("pollMs", "1")]
    [InlineData("token", "file:token")]
    public async Task A_wrong_parameter_is_named_with_its_device(string name, string value)
    {
        var error = await Assert.ThrowsAsync<FenceConfigurationException>(() => KubernetesDevice.StartAsync(true, (name, value)));
        Assert.Contains("'dev1'", error.Message, StringComparison.Ordinal);
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
    }

    private static string[] Taints(KubernetesDevice device) =>
        [.. device.Server.Node("n1")["spec"]!["taints"]!.AsArray().Select(taint => (string)taint!["key"]!)];

    private sealed class FixedSecret(string token) : ISecretSource
    {
        public string Resolve(string reference) => token;
    }
}
