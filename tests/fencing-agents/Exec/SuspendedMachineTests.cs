using System.Text.Json;
using Cluster.Fencing.Exec.External;
using Cluster.Fencing.Exec.Tests.External;
using Cluster.Fencing.Ipmi;
using Cluster.Fencing.Redfish;
using Cluster.Tests.HttpSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.Exec.Tests;

/// <summary>Agents that report a suspended machine as off.</summary>
public sealed class SuspendedMachineTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("amt ibmz lpar nutanix_ahv ovm pve skalar vbox virsh virt xvm", AlreadyOff.Confirm)]
    [InlineData("vmware vmware_rest vmware_soap vmware_vcloud", AlreadyOff.Confirm)]
    [InlineData("apc_snmp rhevm mine", AlreadyOff.Wait)]
    [InlineData("ipmilan xenapi kubevirt", AlreadyOff.Trust)]
    public async Task The_catalog_gives_the_default(string names, AlreadyOff expected)
    {
        foreach (var name in names.Split(' '))
        {
            using var agent = new StandIn($"fence_{name}");
            Assert.Equal((name, expected), (name, (await agent.DescribeAsync(agent.Device("n1"))).AlreadyOff));
        }
    }

    // Like fence_xvm, it succeeds silently for a machine that is not running.
    [Theory]
    [InlineData("running", "", true, false)]
    [InlineData("saved", "", false, false)]
    [InlineData("saved", "trust", true, false)]
    [InlineData("saved", "wait", true, false)]
    [InlineData("saved", "cycle", true, true)]
    [InlineData("running", "cycle", true, false)]
    public async Task Off_before_the_order_follows_the_rule(string state, string rule, bool isEvidence, bool isStarted)
    {
        using var agent = new StandIn("fence_xvm", body: $"""
            state=$(cat $HERE/state 2>/dev/null || echo {state})
            case $action-$state in
            on-*) echo running > $HERE/state ;;
            off-running) echo stopped > $HERE/state ;;
            status-saved|status-stopped) exit 2 ;;
            esac
            """);

        var off = await agent.RunAsync(agent.Device("n1", rule.Length > 0 ? [$"alreadyOff={rule}"] : []), FenceAction.Off);

        Assert.Equal((isEvidence, isStarted), (off.Evidence == FenceEvidence.ObservedOff, agent.Input("on").Length > 0));
        Assert.Equal(!isEvidence, off.Detail.Contains("clusterctl confirm n1", StringComparison.Ordinal));
        Assert.DoesNotContain($"alreadyOff={rule}", agent.Input("status"));
    }

    [Theory]
    [InlineData("alreadyOff=confirm", "[ $action = off ] && echo 'Success: Already OFF'")]
    [InlineData("plug=a,b", "touch $HERE/off-b")]
    [InlineData("alreadyOff=cycle", "touch $HERE/off-n1; [ $action = on ] && exit 1")]
    public async Task A_machine_that_the_order_did_not_stop_gives_no_evidence(string parameter, string mishap)
    {
        using var agent = new StandIn("fence_virsh", body: $"{mishap}\n{StandIn.Outlets}");

        var off = await agent.RunAsync(agent.Device("n1", parameter), FenceAction.Off);

        Assert.Equal(FenceEvidence.None, off.Evidence);
        Assert.Equal(agent.Input("on").Length > 0 ? FenceFailure.Device : FenceFailure.NeedsHuman, off.Failure);
    }

    [Fact]
    public async Task Virtual_BMCs_and_verifying_agents_take_the_parameter()
    {
        await using var stonith = new StonithDevice("exit 0", verified: true, ("verify.alreadyOff", "confirm"));
        Assert.Equal(AlreadyOff.Confirm, (await new StonithAgentFactory().DescribeAsync(stonith.Device, Token)).AlreadyOff);
        foreach (var factory in (IFenceAgentFactory[])[new IpmiAgentFactory(), new RedfishAgentFactory()])
        {
            var parameters = new Dictionary<string, string> { ["address"] = "127.0.0.1", ["alreadyOff"] = "confirm" };
            var device = new FenceDevice("bmc", factory.AgentType, ["n1"], parameters);
            Assert.Equal(AlreadyOff.Confirm, (await factory.DescribeAsync(device, Token)).AlreadyOff);

            parameters["alreadyOff"] = "perhaps";
            var error = Assert.Throws<FenceConfigurationException>(() => factory.Create(device, new SecretSource("/")));
            Assert.Contains("alreadyOff", error.Message, StringComparison.Ordinal);
        }
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("POWERED_ON", "confirm", "POWERED_OFF")]
    [InlineData("POWERED_OFF", "confirm", "POWERED_OFF")]
    [InlineData("SUSPENDED", "confirm", "SUSPENDED")]
    [InlineData("SUSPENDED", "cycle", "POWERED_OFF")]
    public async Task The_real_fence_vmware_rest_proves_only_a_powered_off_machine(string state, string rule, string after)
    {
        await using var vcenter = await SmallHttpServer.StartAsync(context =>
        {
            var last = context.Request.Path.Value!.Split('/')[^1];
            state = last switch { "start" => "POWERED_ON", "stop" => "POWERED_OFF", _ => state };
            object value = last == "vm" ? new[] { new { vm = "vm-1", name = "n1", power_state = state } } : "session-token";
            return context.Response.WriteAsync(JsonSerializer.Serialize(new { value }));
        });
        using var folder = new TemporaryFolder();
        folder.Secret("password", "hunter2hunter2");

        var off = await OffAsync(
            folder, "fence_vmware_rest", $"ipport={vcenter.Address.Port}", "password=file:password", $"alreadyOff={rule}");

        Assert.Equal((after, after == "SUSPENDED" ? FenceFailure.NeedsHuman : FenceFailure.None), (state, off.Failure));
        Assert.DoesNotContain("session-token", off.Detail, StringComparison.Ordinal);
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("paused", FenceFailure.None)]
    [InlineData("pmsuspended", FenceFailure.NeedsHuman)]
    [InlineData("shut off", FenceFailure.NeedsHuman)]
    public async Task The_real_fence_virsh_proves_only_a_domain_that_it_destroyed(string state, FenceFailure expected)
    {
        using var folder = new TemporaryFolder();
        folder.Secret("state", $"{state}\n");
        folder.Secret("key", "unused");
        var ssh = folder.Script("ssh", $"""
            #!/bin/sh
            while printf '\n[EXPECT]# ' && read -r program verb rest; do
              case $verb in
              domstate) echo; cat {folder["state"]} ;;
              destroy) echo 'shut off' > {folder["state"]} ;;
              esac
            done
            """);

        var off = await OffAsync(folder, "fence_virsh", $"ssh_path={ssh}", $"identity_file={folder["key"]}");

        Assert.True(off.Failure == expected, off.Detail);
    }

    private static async Task<FenceResult> OffAsync(TemporaryFolder folder, string agent, params string[] more)
    {
        Assert.SkipUnless(Programs.Installed(agent), Programs.Missing(agent));
        string[] all = [$"agent={agent}", "ip=127.0.0.1", "username=fencer", "power_wait=0", .. more];
        var device = new FenceDevice(
            "vm", "exec", ["n1"], all.Select(text => text.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]));
        await using var set = FenceDeviceSet.Create([device], [new ExecAgentFactory()], new SecretSource(folder.Path));
        return await new FenceExecutor(set).ExecuteAsync("n1", 1, FenceAction.Off, TimeSpan.FromSeconds(60), Token);
    }
}
