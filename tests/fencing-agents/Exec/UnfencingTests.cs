namespace Cluster.Fencing.Exec.Tests;

/// <summary>A fabric device unfences although it is refused, but never opens another node's port.</summary>
public sealed class UnfencingTests
{
    [Theory]
    [InlineData("plug=5")]
    [InlineData("key=5")]
    [InlineData("hostMap=n2:n1")]
    public async Task What_is_another_nodes_is_not_opened(string selector)
    {
        using var agent = new StandIn("fence_test", "key");
        var on = await agent.RunAsync(agent.Device("n2", "agentKind=fabric", selector), FenceAction.On);
        Assert.Equal(FenceFailure.Configuration, on.Failure);
        Assert.Contains("n2", on.Detail, StringComparison.Ordinal);
        Assert.Empty(agent.Input("on"));
    }

    [Fact]
    public async Task A_stray_entry_stops_the_cut_but_not_the_unfencing()
    {
        using var agent = new StandIn("fence_test");
        var device = agent.Device("n1,n2", "agentKind=fabric", "hostMap=n1:5;n22:6");
        Assert.Equal(FenceFailure.Configuration, (await agent.RunAsync(device, FenceAction.Off)).Failure);
        Assert.True((await agent.RunAsync(device, FenceAction.On)).Succeeded);
        Assert.Contains("plug=5", agent.Input("on"));
    }
}
