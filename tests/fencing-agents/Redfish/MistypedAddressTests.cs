using Cluster.Fencing.Ipmi;
using Cluster.Fencing.Webhook;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class MistypedAddressTests
{
    [Theory]
    [InlineData("127.0.0.300", true)]
    [InlineData("127.0.0.l", true)]
    [InlineData("127.0.0.1", false)]
    [InlineData("127.0.0.1.example", false)]
    [InlineData("bmc.7", false)]
    public async Task Every_agent_refuses_a_new_device_with_one(string host, bool isRefused)
    {
        (IFenceAgentFactory Factory, string Key, string Value)[] agents =
        [
            (new IpmiAgentFactory(), "address", host),
            (new RedfishAgentFactory(), "address", host),
            (new WebhookAgentFactory(), "url", $"https://{host}/off"),
        ];
        foreach (var (factory, key, value) in agents)
        {
            var device = new FenceDevice("bmc", factory.AgentType, ["n1"], new Dictionary<string, string> { [key] = value });
            var error = await Record.ExceptionAsync(() => factory.DescribeAsync(device, TestContext.Current.CancellationToken));
            Assert.Equal(isRefused ? typeof(FenceConfigurationException) : null, error?.GetType());
        }
    }
}
