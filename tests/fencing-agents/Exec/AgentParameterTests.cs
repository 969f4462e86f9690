namespace Cluster.Fencing.Exec.Tests;

/// <summary>The form in which parameters reach an agent, and the time that they take.</summary>
public sealed class AgentParameterTests
{
    private const string Parameters =
        "missing_as_off:boolean ssl:boolean:1 lanplus:boolean:0 delay:second power_wait:second power_timeout:second:20 "
        + "privlvl:select devices pve_node";

    [Theory]
    [InlineData("fence_virsh", "missing_as_off=false", "")]
    [InlineData("fence_mine", "lanplus=no", "")]
    [InlineData("fence_virsh", "lanplus=True", "lanplus=1")]
    [InlineData("fence_virsh", "ssl=false", "ssl=0")]
    [InlineData("fence_virsh", "power_timeout=2m", "power_timeout=120")]
    [InlineData("fence_virsh", "power_wait=1500ms", "power_wait=2")]
    [InlineData("fence_virsh", "power_wait=1s500ms", "power_wait=2")]
    [InlineData("fence_virsh", "privlvl=OPERATOR", "privlvl=operator")]
    [InlineData("fence_mpath", "devices=/dev/a, /dev/b", "devices=/dev/a,/dev/b")]
    public async Task A_value_arrives_as_the_agent_reads_it(string file, string given, string expected)
    {
        using var agent = new StandIn(file, Parameters);
        var device = agent.Device("n1", given);
        Assert.Empty((await agent.CheckAsync(device)).Errors);
        await agent.RunAsync(device, FenceAction.Status);
        Assert.Equal($"{expected} plug=n1 nodename=n1 action=status".Trim(), string.Join(' ', agent.Input("status")));
    }

    [Theory]
    [InlineData("fence_scsi", "pve_node=a plug=web nodename=web action=status")]
    [InlineData("fence_pve", "pve_node=a plug=web action=status")]
    public async Task The_node_name_does_not_override_the_plug_or_stand_for_the_hypervisor(string file, string expected)
    {
        using var agent = new StandIn(file, Parameters);
        await agent.RunAsync(agent.Device("n1", "plug=web", "pve_node=a"), FenceAction.Status);
        Assert.Equal(expected, string.Join(' ', agent.Input("status")));
    }

    [Fact]
    public async Task A_list_of_plugs_is_split_and_the_delay_is_served_once()
    {
        using var agent = new StandIn("fence_apc_snmp", Parameters);
        var off = await agent.RunAsync(agent.Device("n1", "plug=3, 4", "delay=15"), FenceAction.Off);
        Assert.Equal(FenceEvidence.ObservedOff, off.Evidence);
        Assert.Equal(
            "delay=15 plug=3 nodename=n1 action=off delay=0 plug=4 nodename=n1 action=off", string.Join(' ', agent.Input("off")));
    }

    [Fact]
    public async Task A_supply_that_is_off_shows_in_the_status()
    {
        using var agent = new StandIn("fence_mine", body: "[ $plug = 4 ] && exit 2; exit 0");
        var status = await agent.RunAsync(agent.Device("n1", "plug=3,4"), FenceAction.Status);
        Assert.Equal((PowerState.On, true), (status.Power, status.HasSupplyOff));
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(31, true)]
    public async Task A_probe_fails_if_the_agents_delay_outlasts_the_attempt(int offWithin, bool healthy)
    {
        using var agent = new StandIn("fence_mine", Parameters);
        var device = agent.Device("n1", "delay=15");
        var time = (await agent.DescribeAsync(device)).OffTime;
        Assert.Equal(new FenceActionTime(TimeSpan.FromSeconds(22), TimeSpan.FromSeconds(31), "'delay' is 15 s"), time);
        await using var made = agent.Create(device);
        var request = new ProbeRequest("n1", TimeSpan.FromSeconds(60)) { OffWithin = TimeSpan.FromSeconds(offWithin) };
        var probe = await made.ProbeAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal((healthy, !healthy), (probe.IsSound, probe.Detail.Contains("--off-timeout 31s", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_list_in_columns_is_read()
    {
        const string Uuid = "6b1c1f0e-1111-4222-8333-444455556666";
        using var agent = new StandIn("fence_xvm", body: $"printf '%-32s %s %s\\n' n1 {Uuid} on 'web, old' {Uuid} off");
        await using var made = agent.Create(agent.Device("n1"));
        var list = await made.ListAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        Assert.Equal(
            [new FenceTarget("n1", Uuid, PowerState.On), new FenceTarget("web, old", Uuid, PowerState.Off)], list.Targets);
    }

    [Theory]
    [InlineData(false, "delay=15")]
    [InlineData(true, "delay=0")]
    public async Task The_delay_is_skipped_for_a_target_that_is_known_to_be_off(bool isKnownOff, string expected)
    {
        using var agent = new StandIn("fence_apc", "delay:second");
        await using var set = FenceDeviceSet.Create([agent.Device("n1", "delay=15")], agent.Registry, agent.Secrets);
        var attempt = new FenceAttempt("n1", 1, FenceAction.Off, TimeSpan.FromSeconds(60)) { SkipsDelay = isKnownOff };

        await new FenceExecutor(set).ExecuteAsync(attempt, TestContext.Current.CancellationToken);

        Assert.Equal([expected], agent.Input("off").Where(line => line.StartsWith("delay", StringComparison.Ordinal)));
    }
}
