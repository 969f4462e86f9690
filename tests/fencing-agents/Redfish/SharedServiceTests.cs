using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>One address that is used for two nodes: by a device of each, or by the topology.</summary>
public sealed class SharedServiceTests : RedfishTest
{
    private readonly MemoryPowerSwitch _second = new(on: true);

    [Fact]
    public async Task Devices_of_one_enclosure_each_find_their_system_by_its_name()
    {
        await StartAsync(options => options with
        {
            Systems = [new SimulatedSystem("n1", Power), new SimulatedSystem("Blade2", _second) { HostName = "n2" }],
        });
        IsObservedOff(await OffAsync("n2", Of("n1"), Of("n2")));
        Assert.Equal((true, false), (Power.IsOn(), _second.IsOn()));
    }

    [Fact]
    public async Task They_are_not_described_as_switching_the_same()
    {
        await StartAsync();
        var factory = new RedfishAgentFactory();
        var one = await factory.DescribeAsync(Of("n1"), TestContext.Current.CancellationToken);
        var other = await factory.DescribeAsync(Of("n2"), TestContext.Current.CancellationToken);
        Assert.NotEqual(one.SwitchedByTarget!["n1"].Single(), other.SwitchedByTarget!["n2"].Single());
    }

    [Fact]
    public async Task A_device_that_was_copied_with_its_address_does_not_take_the_only_system()
    {
        await StartAsync();
        HasFailed(await OffAsync("n2", Of("n1"), Of("n2")), FenceFailure.Configuration, "another node too");
        Assert.True(Power.IsOn());
    }

    [Fact]
    public async Task A_disabled_copy_or_a_second_device_of_the_same_node_changes_nothing()
    {
        await StartAsync();
        IsObservedOff(await OffAsync("n1", Of("n2") with { Disabled = true }, Of("n1") with { Name = "second" }, Of("n1")));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("System.1")]
    public async Task The_system_of_the_named_target_is_not_taken_for_another_one(string? system)
    {
        await StartAsync();
        HasFailed(await OffAsync("n2", Of("n1", system)), FenceFailure.Configuration);
        Assert.True(Power.IsOn());
    }

    private FenceDevice Of(string target, string? system = null)
    {
        var parameters = new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["port"] = $"{Service.Port}",
            ["user"] = "admin",
            ["password"] = "file:password",
            ["tls"] = "plain",
        };
        if (system is not null)
        {
            parameters["system"] = system;
        }

        return new FenceDevice($"bmc-{target}", "redfish", [target], parameters);
    }

    /// <summary>Uses the last of the devices.</summary>
    private static async Task<FenceResult> OffAsync(string target, params FenceDevice[] devices)
    {
        using var folder = new TemporaryFolder();
        folder.Secret("password", Password);
        await using var set = FenceDeviceSet.Create(devices, [new RedfishAgentFactory()], new SecretSource(folder.Path));
        var attempt = new FenceAttempt(target, 1, FenceAction.Off, TimeSpan.FromSeconds(60)) { Devices = [devices[^1].Name] };
        return await new FenceExecutor(set).ExecuteAsync(attempt, TestContext.Current.CancellationToken);
    }
}
