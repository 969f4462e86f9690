using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using static Cluster.Tests.DevCluster.DemoRun;

namespace Cluster.Integration.Tests;

/// <summary>The variants of the demo. <c>FailoverTests</c> runs the plain one.</summary>
public class DemoTests
{
    [Tier(Tier.Full)]
    [Fact]
    public Task The_demo_ends_well_when_a_follower_stops() => RunAsync("--stop", "follower", "observed-off");

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("bmc-password", "confirmed-by-human")]
    [InlineData("bmc-lies", "observed-off")]
    [InlineData("leader-dies-midway", "observed-off")]
    public Task The_demo_ends_well_when_something_else_breaks(string what, string evidence) => RunAsync("--break", what, evidence);

    [Tier(Tier.Full)]
    [Fact]
    public Task Without_a_tolerance_the_demo_shows_no_pause() => RunAsync("--tolerance", "0", "observed-off", toleranceMs: 0);

    [Tier(Tier.Full)]
    [Fact]
    public Task The_demo_ends_well_on_DotNext() => RunAsync("--stop", "leader", "observed-off", Engines.DotNext);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("--stop", "follower", "observed-off")]
    [InlineData("--break", "bmc-password", "confirmed-by-human")]
    [InlineData("--break", "bmc-lies", "observed-off")]
    [InlineData("--break", "leader-dies-midway", "observed-off")]
    public Task The_other_variants_end_well_on_DotNext(string option, string value, string evidence) =>
        RunAsync(option, value, evidence, Engines.DotNext);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public async Task Exchanged_BMC_addresses_are_found_with_nothing_switched_off(string engine)
    {
        ProcessResult demo = await ProcessRunner.RunAsync(
            ProgramPaths.Clusterctl, ["demo", "--break", "bmc-swapped", "--engine", engine], TimeSpan.FromMinutes(5));

        Assert.True(demo.ExitCode == 0, demo.Output);
        Assert.Contains("bmc-n2: wrong-target", demo.Output, StringComparison.Ordinal);
        Assert.Contains("bmc-n3: wrong-target", demo.Output, StringComparison.Ordinal);
        Assert.Contains("nothing was switched off", demo.Output, StringComparison.Ordinal);
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("with space", "may have only letters")]
    [InlineData("a-name-that-leaves-no-room-for-the-sockets-of-the-nodes-below-it", "too long for Unix sockets")]
    [InlineData("missing", "does not exist")]
    public async Task A_temporary_folder_that_can_not_hold_a_cluster_is_refused_with_the_remedy(string name, string cause)
    {
        using TemporaryFolder folder = new();
        ProcessResult demo = await ProcessRunner.RunAsync("env", [$"TMPDIR={folder[name]}", ProgramPaths.Clusterctl, "demo"], Eventually.Deadline);

        Assert.Equal((1, ""), (demo.ExitCode, demo.Output));
        Assert.Contains(cause, demo.Error, StringComparison.Ordinal);
        Assert.Contains("Set TMPDIR", demo.Error, StringComparison.Ordinal);
    }
}
