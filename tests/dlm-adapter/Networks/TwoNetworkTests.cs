using Cluster.Tests.Support.Network;

namespace Cluster.Locks.Networks.Tests;

/// <summary>Runs each of <see cref="NetworkScenarios"/> in a process with its own network namespace and hosts file.</summary>
public sealed class TwoNetworkTests
{
    [Tier(Tier.Default)]
    [Fact]
    public Task All_three_managers_leave_a_failed_network_and_return() => RunAsync("untimed", "ipv4");

    [Tier(Tier.Full)]
    [Exclusive]
    [Theory]
    [InlineData("idle", "ipv4")]
    [InlineData("idle", "ipv6")]
    [InlineData("idle", "names")]
    [InlineData("faults", "ipv4")]
    [InlineData("busy", "mixed")]
    [InlineData("down-at-start", "ipv4")]
    [InlineData("missing-at-start", "ipv4")]
    [InlineData("added", "ipv4")]
    public Task Locks_outlast_the_loss_of_either_network(string scenario, string addressing) => RunAsync(scenario, addressing);

    private static async Task RunAsync(string scenario, string addressing)
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed("unshare"), Programs.Missing("unshare"));
        using TemporaryFolder folder = new();
        await File.WriteAllLinesAsync(folder["hosts"], new TwoNetworks(addressing).HostsFile);
        string tests = Path.Combine(AppContext.BaseDirectory, "Cluster.Locks.Tests.dll");
        ProcessResult result = await ProcessRunner.RunAsync(
            "unshare",
            [
                "--net", "--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", folder["hosts"],
                "dotnet", tests, "two-networks", scenario, addressing,
            ],
            4 * Eventually.Deadline);
        TestContext.Current.TestOutputHelper?.WriteLine(result.Output);
        Assert.True(result.ExitCode == 0, result.Error);
    }
}
