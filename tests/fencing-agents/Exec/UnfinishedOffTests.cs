namespace Cluster.Fencing.Exec.Tests;

/// <summary>An order that failed is not overruled by a status that reads off.</summary>
public sealed class UnfinishedOffTests
{
    [Theory]
    [InlineData("echo 'Failed to verify 1 device(s)' >&2; exit 1")]
    [InlineData("echo 'Failed: Timed out waiting to power OFF' >&2; exit 1")]
    [InlineData("echo 'Connection timed out' >&2; exit 1")]
    [InlineData("kill -9 $$")]
    public async Task An_order_that_may_have_acted_is_not_given_again_by_a_retry_or_another_try(string failure)
    {
        using var agent = new StandIn("fence_mine", body: $$"""
            [ $action = off ] && [ ! -e $HERE/acted ] && { touch $HERE/acted; {{failure}}; }
            [ $action = status ] && [ -e $HERE/acted ] && exit 2
            exit 0
            """);
        var off = await agent.RunAsync(agent.Device("n1", "orderRetries=3") with { Tries = 3 }, FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, true), (off.Succeeded, off.Evidence, off.IsOffUnfinished));
        Assert.Single(agent.Input("off"), "action=off");
    }

    [Fact]
    public async Task A_repeated_order_that_finds_the_target_already_off_proves_nothing()
    {
        using var agent = new StandIn("fence_mine", body: """
            [ $action = off ] && [ ! -e $HERE/acted ] && { touch $HERE/acted; exit 1; }
            [ $action = off ] && { touch $HERE/late; echo 'Success: Already OFF'; }
            [ $action = status ] && [ -e $HERE/late ] && exit 2
            exit 0
            """);
        var off = await agent.RunAsync(agent.Device("n1"), FenceAction.Off);
        Assert.Equal((false, true), (off.Succeeded, off.IsOffUnfinished));
    }

    [Theory]
    [InlineData("Unable to connect/login to fencing device")]
    [InlineData("login failed")]
    [InlineData("Failed: You have to set login name")]
    public async Task An_order_that_never_reached_the_device_leaves_nothing_unfinished(string error)
    {
        using var agent = new StandIn("fence_mine", body: $"echo '{error}' >&2; exit 1");
        var off = await agent.RunAsync(agent.Device("n1"), FenceAction.Off);
        Assert.Equal((false, false), (off.Succeeded, off.IsOffUnfinished));
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task An_order_that_is_killed_at_its_deadline_is_unfinished_and_named()
    {
        using var agent = new StandIn("fence_mine", body: "[ $action = off ] && sleep 600; exit 2");
        var off = await agent.RunAsync(agent.Device("n1"), FenceAction.Off, seconds: 5);
        Assert.Equal((FenceFailure.TimedOut, true), (off.Failure, off.IsOffUnfinished));
        Assert.Contains("killed at its deadline", off.Detail, StringComparison.Ordinal);
    }
}
