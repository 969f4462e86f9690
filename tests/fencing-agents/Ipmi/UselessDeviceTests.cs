namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>A device that cannot work is refused when it is added. A stored one loads, and fails with the same reason.</summary>
public sealed class UselessDeviceTests
{
    [Theory]
    [InlineData("address", "ipmi://127.0.0.1:6230", "address=127.0.0.1 and port=6230")]
    [InlineData("address", "https://localhost/", "address=localhost.")]
    [InlineData("address", "ipmi://admin:hunter2@127.0.0.1", "is a URL")]
    [InlineData("address", "admin:hunter2@127.0.0.1", "without user")]
    [InlineData("address", "127.0.0.1:6230", "address=127.0.0.1 and port=6230")]
    [InlineData("address", "[::1]:6230", "address=::1 and port=6230")]
    [InlineData("address", "127.0.0.1/8", "prefix length")]
    [InlineData("address", "127.0.0.1,127.0.0.2", "one BMC's")]
    [InlineData("address", "127.0.0.300", "neither a host name")]
    [InlineData("identity", "03000200-0400-0500-0006-000700080009", "placeholder")]
    public async Task It_is_refused_when_new_and_fails_when_stored(string name, string value, string advice)
    {
        var error = await Assert.ThrowsAsync<FenceConfigurationException>(() => DescribeAsync(name, value));
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.Message, StringComparison.Ordinal);

        await using var stored = new IpmiDevice(1, more: (name, value));
        var (probe, off) = (await stored.ProbeAsync(), await stored.RunAsync(FenceAction.Off));
        Assert.Equal((FenceFailure.Configuration, error.Message), (probe.Failure, probe.Detail));
        Assert.Equal((FenceFailure.Configuration, error.Message), (off.Failure, off.Detail));
    }

    [Theory]
    [InlineData("bmc_7.rack-1.example.org.")]
    [InlineData("192.0.2.7")]
    [InlineData("2001:db8::623")]
    [InlineData("[2001:db8::7]")]
    [InlineData("[2001:db8::7]:623")]
    public async Task A_host_is_accepted(string address) =>
        Assert.Equal(FenceAgentKind.Power, (await DescribeAsync("address", address)).Kind);

    private static Task<FenceAgentDescription> DescribeAsync(string name, string value) => new IpmiAgentFactory().DescribeAsync(
        new FenceDevice("bmc", "ipmi", ["n1"], new Dictionary<string, string> { [name] = value }),
        TestContext.Current.CancellationToken);
}
