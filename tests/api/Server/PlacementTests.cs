using Cluster.Api.Server.Configuration;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Tests;

/// <summary>When a device may be used for a node that a scheduler places.</summary>
public sealed class PlacementTests
{
    private const string Uuid = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b102";
    private const string Other = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b103";

    [Theory]
    [InlineData("", "", null)]
    [InlineData("{ nodes: { other: a } }", "", null)]
    [InlineData("", "pod", null)]
    [InlineData("", "a", "Set machines.nodes")]
    [InlineData("{ nodes: { pod: '' } }", "a", "(now a)")]
    [InlineData("{ nodes: { pod: '' }, pinned: true }", "", "Set machines.nodes")]
    [InlineData("{ nodes: { pod: a } }", "a", null)]
    [InlineData("{ nodes: { pod: a } }", "b", "runs on b, but its devices are those of a")]
    [InlineData("{ nodes: { pod: a }, pinned: true }", "b", "runs on b, but its devices are those of a")]
    [InlineData("{ nodes: { pod: a } }", "", "has not reported its machine")]
    [InlineData("{ nodes: { pod: a }, pinned: true }", "", null)]
    public void A_device_is_used_while_the_node_runs_on_the_machine_that_is_named(string placement, string runsOn, string? doubt)
    {
        PodEnvironment pod = Read(runsOn, placement);
        string? found = pod.Placement.Doubt("pod", Published(pod), [], null);
        Assert.Equal(doubt is null, found is null);
        Assert.Contains(doubt ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_restarted_container_takes_the_placement_that_came_with_its_devices()
    {
        string? ofFile = PodEnvironment.PlacementIn("# CLUSTER_PLACEMENT={\"nodes\":{\"pod\":\"d\"}}\r\ncluster: c\r\n");

        PodEnvironment pod = PodEnvironment.Read(
            name => name == PodEnvironment.MachineVariable ? "c" : "{ nodes: { pod: c } }", ofFile);

        string? doubt = pod.Placement.Doubt("pod", Published(pod), [], null);
        Assert.Contains("runs on c, but its devices are those of d", doubt, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Uuid, ProbeVerdict.Good, true)]
    [InlineData(Other, ProbeVerdict.Good, false)]
    [InlineData(Uuid, ProbeVerdict.Bad, false)]
    [InlineData("", ProbeVerdict.Unknown, false)]
    public void Only_the_identity_of_the_machine_that_it_runs_on_replaces_a_name(string seen, ProbeVerdict verdict, bool isUsed)
    {
        PodEnvironment pod = Read("b", $"{{ identities: {{ a: [{Other}], b: [{Uuid}] }} }}");
        FenceProbe probe =
            FenceProbe.From(FenceResult.Done(PowerState.On, "on")) with { SeenIdentity = seen, Identity = verdict };
        Assert.Equal(isUsed, pod.Placement.Doubt("pod", pod.Machine, pod.Identities!, probe) is null);
    }

    [Fact]
    public void The_longest_names_fit_into_an_identity_and_stay_apart()
    {
        string stem = new('w', 252);
        PodEnvironment pod = Read($"{stem}a", $"{{ nodes: {{ here: {stem}a, there: {stem}b }} }}");
        Assert.InRange(Assert.Single(pod.Published([])).Length, 1, 128);
        Assert.Null(pod.Placement.Doubt("here", Published(pod), [], null));
        Assert.NotNull(pod.Placement.Doubt("there", Published(pod), [], null));
    }

    [Theory]
    [InlineData("$(NODE_NAME)", "", "CLUSTER_MACHINE is no machine's name")]
    [InlineData("a", "pod=a", "CLUSTER_PLACEMENT:1: must be a mapping")]
    [InlineData("a", "{ node: { pod: a } }", "did you mean 'nodes'")]
    [InlineData("a", "{ nodes: [a] }", "nodes: must be a mapping")]
    [InlineData("a", "{ identities: { b: [''] } }", "identities.b: give at most 15 values")]
    public void A_malformed_variable_is_refused_by_name(string machine, string placement, string error) => Assert.Contains(
        error, Assert.Throws<ConfigurationException>(() => Read(machine, placement)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_kubelet_is_named_by_an_IP_address_and_a_port()
    {
        Assert.Equal("", PodEnvironment.KubeletOf(null));
        Assert.Equal("192.0.2.1:10250", PodEnvironment.KubeletOf("192.0.2.1:10250"));
        Assert.Equal("[2001:db8::1]:10250", PodEnvironment.KubeletOf("2001:db8::1:10250"));
        Assert.Throws<ConfigurationException>(() => PodEnvironment.KubeletOf("worker:10250"));
        Assert.Throws<ConfigurationException>(() => PodEnvironment.KubeletOf("192.0.2.1"));
    }

    private static MachineName? Published(PodEnvironment pod) =>
        MachineName.Of(new FenceNode("pod") { Identities = pod.Published([Uuid]) });

    private static PodEnvironment Read(string machine, string placement) =>
        PodEnvironment.Read(name => name == PodEnvironment.MachineVariable ? machine : placement);
}
