using Cluster.Fencing.Kubernetes;
using Cluster.Fencing.Redfish;
using Cluster.Fencing.Webhook;

namespace Cluster.Fencing.Http.Tests;

public sealed class TargetMapTests
{
    private static readonly IFenceAgentFactory[] s_factories =
        [new RedfishAgentFactory(), new KubernetesAgentFactory(), new WebhookAgentFactory()];

    [Theory]
    [InlineData("n1,n2", "n1=a;n2=A", "both n1 and n2")]
    [InlineData("n1,n2", "n1=03;n2=3", "both n1 and n2")]
    [InlineData("n1,n2", "n1=7;n2=/redfish/v1/Systems/7/", "both n1 and n2")]
    [InlineData("n1,n2", "n1=n2", "both n1 and n2")]
    [InlineData("~n[0-9]", "n1=a;n2=a", "both n1 and n2")]
    [InlineData("n1,n2", "n1=a;n22=b", "'n22', which is not one of its targets")]
    [InlineData("~n[0-9]", "m1=a", "'m1', which is not one of its targets")]
    public async Task Every_agent_refuses_a_plug_of_two_targets_or_of_none(string targets, string plugs, string words)
    {
        foreach (var factory in s_factories)
        {
            Assert.Contains(words, await RefusalAsync(factory, Device(targets, plugs)), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("n1,n2", "")]
    [InlineData("n1,n2", "n1=n2;n2=n1")]
    [InlineData("~.*", "n1=worker-a;n2=worker-b")]
    public async Task Every_agent_accepts_targets_that_are_told_apart(string targets, string plugs)
    {
        foreach (var factory in s_factories)
        {
            Assert.Equal("", await RefusalAsync(factory, Device(targets, plugs)));
        }
    }

    [Theory]
    [InlineData(0, "system")]
    [InlineData(0, "uuid")]
    [InlineData(0, "serialNumber")]
    [InlineData(0, "hostName")]
    [InlineData(1, "node")]
    public async Task A_selecting_parameter_serves_one_target_at_most(int agent, string parameter)
    {
        var factory = s_factories[agent];
        var labelled = Device("n1", "", parameter) with { TargetLabels = new Dictionary<string, string> { ["rack"] = "7" } };
        var listed = Device("n1", "", parameter) with { TargetsListedByDevice = true };
        foreach (var device in new[] { Device("n1,n2", "", parameter), Device("~n.*", "", parameter), labelled, listed })
        {
            Assert.Contains($"'{parameter}' selects one", await RefusalAsync(factory, device), StringComparison.Ordinal);
        }

        Assert.Contains(
            "both n1 and n2", await RefusalAsync(factory, Device("n1,n2", "n1=x7k2", parameter)), StringComparison.Ordinal);
        Assert.Equal("", await RefusalAsync(factory, Device("n1", "", parameter)));
    }

    [Fact]
    public void A_stored_device_keeps_working_for_the_targets_that_it_tells_apart()
    {
        var map = new TargetMap(Device("n1,n2,n3,n4", "n1=a;n2=b;n3=b;n44=c"), "plug");
        map.Check("n1", ["a"]);
        Assert.Throws<FenceConfigurationException>(() => map.Check("n2", ["b"]));
        Assert.Throws<FenceConfigurationException>(() => map.Check("n4", []));
    }

    [Fact]
    public async Task A_target_is_one_kubernetes_node()
    {
        Assert.Contains(
            "one Kubernetes node", await RefusalAsync(s_factories[1], Device("n1", "n1=a,b")), StringComparison.Ordinal);
    }

    private static async Task<string> RefusalAsync(IFenceAgentFactory factory, FenceDevice device)
    {
        var error = await Record.ExceptionAsync(() => factory.DescribeAsync(device, TestContext.Current.CancellationToken));
        return error is null ? "" : Assert.IsType<FenceConfigurationException>(error).Message;
    }

    private static FenceDevice Device(string targets, string plugs, string parameter = "other") =>
        new("dev", "", targets[0] == '~' ? [] : targets.Split(','), new Dictionary<string, string> { [parameter] = "x7k2" })
        {
            TargetPattern = targets[0] == '~' ? targets[1..] : "",
            Plugs = plugs.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(entry => entry.Split('='))
                .ToDictionary(entry => entry[0], IReadOnlyList<string> (entry) => entry[1].Split(',')),
        };
}
