using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes.Tests;

/// <summary>A detach is evidence only where it cuts, and only if it cuts everything that the node shares.</summary>
public sealed class CuttingDriverTests
{
    private const string Nfs = """{"name":"v","nfs":{"server":"nas","path":"/"}}""";
    private const string Claim = """{"name":"v","persistentVolumeClaim":{"claimName":"data"}}""";

    [Fact]
    public async Task Without_drivers_a_device_is_refused_and_a_stored_one_only_unfences()
    {
        var added =
            new FenceDevice("dev1", "kubernetes", ["n1"], new Dictionary<string, string> { ["evidence"] = "volumes-detached" });
        await Assert.ThrowsAsync<FenceConfigurationException>(
            () => new KubernetesAgentFactory().DescribeAsync(added, TestContext.Current.CancellationToken));

        await using var device = await KubernetesDevice.StartAsync(true, ("cuttingDrivers", ""));
        device.Work();
        await IsRefusedAsync(device, "'cuttingDrivers' is missing");
        Assert.True((await device.RunAsync(FenceAction.On)).Succeeded);
    }

    [Theory]
    [InlineData("rbd.csi.ceph.com", true, "does not name")]
    [InlineData("csi.example", false, "no attacher's finalizer")]
    public async Task One_attachment_that_cuts_nothing_spoils_the_cut_even_after_it_has_gone(
        string driver, bool hasFinalizer, string words)
    {
        await using var device = await WorkingAsync();
        device.Server.AddAttachment("n1", "csi-odd", driver, hasFinalizer);
        await IsRefusedAsync(device, words);

        device.Server.Remove("csi-odd");
        await IsRefusedAsync(device, "csi-odd was there at an earlier attempt");

        await device.RunAsync(FenceAction.On);
        Assert.Equal(FenceEvidence.FabricCut, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    [Theory]
    [InlineData(Nfs, "ReplicaSet", "type nfs")]
    [InlineData(Nfs, "DaemonSet", "type nfs")]
    [InlineData("""{"name":"v","csi":{"driver":"csi.example"}}""", "ReplicaSet", "type csi")]
    [InlineData("""{"name":"v","ephemeral":{}}""", "ReplicaSet", "claim extra-v")]
    [InlineData(Claim, "ReplicaSet", "claim data")]
    public async Task A_volume_that_is_mounted_without_an_attachment_spoils_the_cut(string volume, string owner, string words)
    {
        await using var device = await WorkingAsync();
        device.Server.AddVolume("pv-files", "data", Json("""{"csi":{"driver":"nfs.csi.k8s.io"}}"""));
        device.Server.AddPod("n1", "extra", owner, volume: Json(volume));
        await IsRefusedAsync(device, words);
        Assert.Contains("extra", device.Server.PodsOf("n1"));

        device.Server.Remove("extra");
        await IsRefusedAsync(device, "has gone without a cut");
    }

    [Theory]
    [InlineData(Claim, "pv-csi-aaa", """{"csi":{"driver":"csi.example"}}""")]
    [InlineData(Claim, "pv-disk", """{"local":{"path":"/disk"}}""")]
    [InlineData(Claim, "pv-lvm", """
        {"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"lvm/node","operator":"In",
            "values":["n1"]}]}]}}}
        """)]
    [InlineData("""{"name":"v","nfs":{"server":"nas","readOnly":true}}""", "pv-unused", "{}")]
    [InlineData("""{"name":"v","emptyDir":{}}""", "pv-unused", "{}")]
    public async Task Volumes_that_are_cut_or_local_or_read_only_do_not(string volume, string persistent, string spec)
    {
        await using var device = await WorkingAsync();
        device.Server.AddVolume(persistent, "data", Json(spec));
        device.Server.AddPod("n1", "extra", "DaemonSet", volume: Json(volume));
        Assert.True((await device.ProbeAsync()).IsSound);
        Assert.Equal(FenceEvidence.FabricCut, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    [Theory]
    [InlineData("kubernetes.io/csi/csi.example^aaa", true)]
    [InlineData("kubernetes.io/csi/rbd.csi.ceph.com^image", false)]
    [InlineData("kubernetes.io/iscsi/portal:iqn:0", false)]
    public async Task What_the_kubelet_last_reported_in_use_must_be_cut_too(string inUse, bool isCut)
    {
        await using var device = await WorkingAsync();
        device.Server.Change("n1", Json($$$"""{"status":{"volumesInUse":["{{{inUse}}}"]}}"""));
        Assert.Equal(isCut, (await device.RunAsync(FenceAction.Off)).Succeeded);
    }

    [Fact]
    public async Task A_cut_that_an_earlier_release_recorded_proves_nothing()
    {
        await using var device = await KubernetesDevice.StartAsync();
        device.Server.Change("n1", Json("""{"metadata":{"annotations":{"fencing.cluster/attached-volumes":"csi-aaa"}}}"""));
        await IsNoEvidenceUnderAnotherTaintAsync(device);
    }

    [Fact]
    public async Task A_record_proves_nothing_under_a_taint_that_was_set_again_by_hand()
    {
        await using var device = await WorkingAsync();
        Assert.True((await device.RunAsync(FenceAction.Off)).Succeeded);
        await IsNoEvidenceUnderAnotherTaintAsync(device);
    }

    [Fact]
    public async Task An_attachment_that_appears_during_the_cut_is_checked_too()
    {
        await using var device = await WorkingAsync();
        device.Server.Faults.NeverDetaches = true;
        var off = device.RunAsync(FenceAction.Off);
        await Eventually.Holds(() => device.Server.IsTainted("n1"), "the cut to begin");
        device.Server.AddAttachment("n1", "csi-late", "rbd.csi.ceph.com");
        Assert.Contains("csi-late", (await off).Detail, StringComparison.Ordinal);

        device.Server.Faults.NeverDetaches = false;
        Assert.Equal(FenceEvidence.None, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    private static async Task IsNoEvidenceUnderAnotherTaintAsync(KubernetesDevice device)
    {
        device.Server.Change("n1", Json("""
            {"spec":{"unschedulable":true,"taints":[{"key":"node.kubernetes.io/out-of-service","effect":"NoExecute"}]}}
            """));
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.Contains("before its volumes were checked", off.Detail, StringComparison.Ordinal);
        Assert.Equal(PowerState.Unknown, (await device.RunAsync(FenceAction.Status)).Power);
    }

    private static async Task IsRefusedAsync(KubernetesDevice device, string words)
    {
        var probe = await device.ProbeAsync();
        Assert.Equal(FenceFailure.Configuration, probe.Failure);
        Assert.Contains(words, probe.Detail, StringComparison.Ordinal);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, false), (off.Succeeded, off.Evidence, device.Server.IsTainted("n1")));
        Assert.Contains(words, off.Detail, StringComparison.Ordinal);
    }

    private static async Task<KubernetesDevice> WorkingAsync()
    {
        var device = await KubernetesDevice.StartAsync();
        device.Work();
        return device;
    }

    private static JsonObject Json(string text) => JsonNode.Parse(text)!.AsObject();
}
