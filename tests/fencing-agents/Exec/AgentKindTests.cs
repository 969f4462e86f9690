using Cluster.Fencing.Exec.Catalog;

namespace Cluster.Fencing.Exec.Tests;

/// <summary>What an agent is taken to do, and which devices are refused.</summary>
public sealed class AgentKindTests
{
    [Theory]
    [InlineData("fence_aws_vpc_net", null, "", FenceAgentKind.Fabric, true)]
    [InlineData("my_wrapper", "fence_aws_vpc_net", "", FenceAgentKind.Fabric, true)]
    [InlineData("fence_azure_arm", null, "network_fencing=true", FenceAgentKind.Fabric, true)]
    [InlineData("fence_azure_arm", null, "network_fencing=false", FenceAgentKind.Power, false)]
    [InlineData("fence_apc_snmp", null, "", FenceAgentKind.Power, true)]
    [InlineData("fence_mine", null, "", FenceAgentKind.Power, true)]
    [InlineData("fence_mine", null, "agentKind=fabric", FenceAgentKind.Fabric, true)]
    public async Task The_evidence_is_what_the_agent_really_does(
        string file, string? calledItself, string parameter, FenceAgentKind kind, bool offMustFinish)
    {
        using var agent = new StandIn(file, "network_fencing:boolean", calledItself: calledItself);
        var device = agent.Device("n1", parameter.Length > 0 ? [parameter] : []);
        var about = await agent.DescribeAsync(device);
        Assert.Equal(
            (kind, kind == FenceAgentKind.Fabric, offMustFinish), (about.Kind, about.UnfencesAtJoin, about.OffMustFinish));
        var off = await agent.RunAsync(device, FenceAction.Off);
        Assert.Equal(kind == FenceAgentKind.Fabric ? FenceEvidence.FabricCut : FenceEvidence.ObservedOff, off.Evidence);
    }

    [Theory]
    [InlineData("fence_sbd", "n1", "", "'poison-pill'")]
    [InlineData("fence_sbd", "n1", "agentKind=power", "'poison-pill'")]
    [InlineData("fence_legacy", "n1", "", "stonith")]
    [InlineData("fence_crosslink", "n1", "", "ping")]
    [InlineData("fence_evacuate", "n1", "", "stops nothing")]
    [InlineData("fence_gce", "n1", "baremetalsolution=1", "'baremetalsolution'")]
    [InlineData("fence_vmware", "n1", "vmware_type=server1", "'vmware_type'")]
    [InlineData("fence_zvmip", "n1", "missing_as_off=false", "'allowMissingAsOff'")]
    [InlineData("fence_aws_vpc_net", "n1", "agentKind=power", "'agentKind'")]
    [InlineData("fence_pve", "n1", "", "'pve_node'")]
    [InlineData("fence_openstack", "n1,n2", "uuid=6b1c1f0e-1111-4222-8333-444455556666", "'uuid' selects one machine")]
    [InlineData("fence_mpath", "n1,n2", "key=a1", "'key' selects one machine")]
    [InlineData("fence_mine", "n1,n2", "hostMap=n1:3;n2:03", "both n1 and n2")]
    [InlineData("fence_mine", "n1,n2", "hostMap=n1:n2", "both n1 and n2")]
    [InlineData("fence_mine", "n1", "plug=3,3", "twice")]
    [InlineData("fence_mine", "n1", "hostMap=n11:3", "'n11', which is not among")]
    [InlineData("fence_mine", "n1,n2", "hostMap=n1:1,n2:2", "'hostMap' has 'n2:2' among the plugs of n1")]
    public async Task A_device_that_proves_nothing_is_refused_when_new_and_loads_without_evidence_when_it_exists(
        string file, string targets, string parameter, string reason)
    {
        using var agent = new StandIn(file, "baremetalsolution vmware_type missing_as_off:boolean pve_node uuid key");
        var device = agent.Device(targets, parameter.Length > 0 ? [parameter] : []);
        Assert.Contains(reason, Assert.Single((await agent.CheckAsync(device)).Errors), StringComparison.Ordinal);

        var existing = await agent.Registry.CheckExistingAsync(device, agent.Secrets, TestContext.Current.CancellationToken);
        Assert.Empty(existing.Errors);
        Assert.Contains(reason, Assert.Single(existing.Warnings), StringComparison.Ordinal);

        var off = await agent.RunAsync(device, FenceAction.Off);
        Assert.Equal((FenceEvidence.None, FenceFailure.Configuration), (off.Evidence, off.Failure));
        await using var made = agent.Create(device);
        var probe =
            await made.ProbeAsync(new ProbeRequest("n1", TimeSpan.FromSeconds(60)), TestContext.Current.CancellationToken);
        Assert.False(probe.IsSound);
        Assert.Contains(reason, probe.Detail, StringComparison.Ordinal);
        Assert.Empty(agent.Input("off"));
    }

    [Theory]
    [InlineData("plug=3")]
    [InlineData("uuid=abc")]
    public async Task One_machine_does_not_stand_for_a_pattern(string parameter)
    {
        using var agent = new StandIn("fence_mine", "uuid");
        var findings = await agent.CheckAsync(agent.Device("", parameter) with { TargetPattern = "n[0-9]" });
        Assert.Contains("would stand for", Assert.Single(findings.Errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_of_one_machine_does_not_answer_for_another_target_that_is_asked_first()
    {
        using var agent = new StandIn("fence_mine", "uuid");
        var off = await agent.RunAsync(agent.Device("n2", "uuid=abc"), FenceAction.Off);
        Assert.Equal(FenceFailure.Configuration, off.Failure);
        Assert.Empty(agent.Input("off"));
    }

    [Fact]
    [Tier(Tier.Default)]
    public void Every_installed_agent_is_classified()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan"), Programs.Missing("fence_ipmilan"));
        Assert.DoesNotContain(Directory.EnumerateFiles("/usr/sbin", "fence_*"), path => AgentCatalog.Find(path) is null);
    }
}
