using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>Clients that others wrote judge the simulator: what they can use is Redfish.</summary>
[Tier(Tier.Full)]
public sealed class SecondOpinionTests : RedfishTest
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Fence_redfish_switches_the_simulator_as_it_does_a_bmc()
    {
        Assert.SkipUnless(Programs.Installed("fence_redfish"), Programs.Missing("fence_redfish"));
        using var certificate = SimulatorCertificate.SelfSigned("127.0.0.1");
        await StartAsync(options => options with { Certificate = certificate });
        Assert.Equal(0, await FenceAsync("status"));
        Assert.Equal(0, await FenceAsync("off"));
        Assert.False(Power.IsOn());
        Assert.Equal(2, await FenceAsync("status"));
        Assert.Equal(0, await FenceAsync("on"));
        Assert.True(Power.IsOn());
        Assert.Equal(["System.1 ForceOff", "System.1 On"], Service.Orders);
        Faults.StaysOn = true;
        Assert.NotEqual(0, await FenceAsync("off", "--power-timeout=2"));
    }

    [Theory]
    [InlineData("Basic")]
    [InlineData("Session")]
    public async Task Redfishtool_finds_its_way_through_the_simulator(string authentication)
    {
        Assert.SkipUnless(Programs.Installed("redfishtool"), Programs.Missing("redfishtool"));
        using var certificate = SimulatorCertificate.SelfSigned("127.0.0.1");
        await StartAsync(options => options with { Certificate = certificate });
        foreach (var command in new[] { "Systems -1", "Chassis -1", "Managers -1", "SessionService get", "AccountService get", "AccountService Roles", "Systems -1 reset ForceOff" })
        {
            var result = await ProcessRunner.RunAsync(
                "redfishtool",
                ["-r", $"127.0.0.1:{Service.Port}", "-u", "admin", "-p", Password, "-S", "Always", "-A", authentication, .. command.Split(' ')],
                s_limit);
            Assert.True(result.ExitCode == 0, $"redfishtool {command}: {result.Output}{result.Error}");
        }

        Assert.False(Power.IsOn());
    }

    private async Task<int> FenceAsync(string action, params string[] more)
    {
        var result = await ProcessRunner.RunAsync(
            "fence_redfish",
            ["--ip=127.0.0.1", $"--ipport={Service.Port}", "--username=admin", $"--password={Password}", "--ssl-insecure", $"--action={action}", .. more],
            s_limit);
        return result.ExitCode;
    }
}
