using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>Stored devices, which no check at add time has seen, with a system that could stand for several targets.</summary>
public sealed class SeveralTargetsTests : RedfishTest
{
    [Theory]
    [InlineData("names")]
    [InlineData("pattern")]
    [InlineData("labels")]
    public async Task The_only_system_is_not_taken_for_a_target_that_it_does_not_name(string way)
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { HostName = "n2" }] });
        var device = Device(stored => way switch
        {
            "names" => stored with { Targets = ["n1", "n2"] },
            "pattern" => stored with { Targets = [], TargetPattern = "n[0-9]" },
            _ => stored with { TargetLabels = new Dictionary<string, string> { ["rack"] = "7" } },
        });
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Configuration, "several targets", "plug");
        Assert.Equal(FenceFailure.Configuration, (await device.ProbeAsync()).Failure);
        Assert.True(Power.IsOn());
    }

    [Fact]
    public async Task The_only_system_is_taken_for_the_target_that_it_names()
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { HostName = "n1.example.org" }] });
        IsObservedOff(await Device(stored => stored with { Targets = ["n1", "n2"] }).RunAsync(FenceAction.Off));
    }

    [Theory]
    [InlineData("system", "System.1")]
    [InlineData("serialNumber", "437XR1138R2")]
    public async Task A_parameter_that_selects_one_system_serves_none_of_several_targets(string parameter, string value)
    {
        await StartAsync();
        var device = Device(stored => stored with { Targets = ["n1", "n2"] }, (parameter, value));
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Configuration, $"'{parameter}' selects one system");
        Assert.True(Power.IsOn());
    }

    [Theory]
    [InlineData("n2", null)]
    [InlineData("Blade", "/redfish/v1/Systems/Blade")]
    public async Task A_system_that_is_called_like_one_target_and_selected_by_another_is_not_switched(
        string id, string? plugOfOther)
    {
        await StartAsync(options => options with { Systems = [new SimulatedSystem(id, Power) { HostName = "n1" }] });
        Dictionary<string, IReadOnlyList<string>> plugs = plugOfOther is null ? [] : new() { ["n2"] = [plugOfOther] };
        var device = Device(stored => stored with { Targets = ["n1", "n2"], Plugs = plugs });
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Configuration, "both n1 and n2");
        Assert.True(Power.IsOn());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Status_and_probe_report_a_part_that_is_off(bool isSecondOn)
    {
        var second = new SimulatedSystem("System.2", new MemoryPowerSwitch(isSecondOn));
        await StartAsync(options => options with { Systems = [options.Systems[0], second] });
        var status = await Device().RunAsync(FenceAction.Status, plugs: ["System.1", "System.2"]);
        var probe = await Device().ProbePlugsAsync("System.1", "System.2");
        Assert.Equal((PowerState.On, !isSecondOn), (status.Power, status.HasSupplyOff));
        Assert.Equal((PowerState.On, !isSecondOn), (probe.Power, probe.HasSupplyOff));
    }

    [Theory]
    [InlineData("38947555-7742-3448-3784-823347823834", "38947555-7742-3448-3784-823347823834")]
    [InlineData("", "/redfish/v1/Systems/System.1")]
    public async Task A_probe_reports_the_system_although_no_node_has_an_identity(string uuid, string seen)
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { Uuid = uuid, SerialNumber = "" }] });
        Assert.Contains(seen, (await Device().ProbeAsync()).SeenIdentity, StringComparison.Ordinal);
    }
}
