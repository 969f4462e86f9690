using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Api.Cli.Tests;

public sealed class DemoGfs2Tests
{
    [Theory]
    [InlineData("--keep applies only", "--gfs2", "--keep")]
    [InlineData("--break applies only", "--gfs2", "--break", "bmc-lies")]
    [InlineData("--timing applies only", "--timing", "lan", "--gfs2")]
    [InlineData("Add --gfs2", "--kernel", "6.12")]
    [InlineData("6.12", "--gfs2", "--kernel", "5.14")]
    public async Task Options_that_do_not_go_together_are_refused(string error, params string[] options)
    {
        var terminal = new Terminal("http://127.0.0.1:1");

        Assert.Equal(2, await terminal.RunAsync(["demo", .. options]));
        Assert.Contains(error, terminal.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 3, 2, 1, 3)]
    [InlineData(true, 3, 1, 3)]
    [InlineData(false, 4, 1, 4)]
    [InlineData(false, 3, 1, 2, 2)]
    [InlineData(false, 2, 1, 3)]
    [InlineData(false, 0)]
    public void The_counter_may_have_one_increment_in_doubt_and_lose_none(bool isExact, int counter, params int[] confirmed) =>
        Assert.Equal(isExact, Gfs2Check.IsCounterExact(counter, [.. confirmed.Select(value => (long)value)]));
}
