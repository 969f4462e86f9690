using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class ProbeTests : RedfishTest
{
    private const string Uuid = "38947555-7742-3448-3784-823347823834";
    private const string Serial = "437XR1138R2";

    [Theory]
    [InlineData("admin", false, ProbeVerdict.Good)]
    [InlineData("admin", true, ProbeVerdict.Good)]
    [InlineData("operator", false, ProbeVerdict.Good)]
    [InlineData("operator", true, ProbeVerdict.Good)]
    [InlineData("reader", false, ProbeVerdict.Bad)]
    [InlineData("reader", true, ProbeVerdict.Bad)]
    public async Task The_privilege_of_the_account_is_found_out_without_an_order(string user, bool numbered, ProbeVerdict privilege)
    {
        await StartAsync(options => options with { NumbersAccounts = numbered });
        foreach (var authentication in new[] { "session", "basic" })
        {
            var probe = await Device(("user", user), ("authentication", authentication)).ProbeAsync();
            Assert.Equal(
                (ProbeVerdict.Good, ProbeVerdict.Good, privilege, ProbeVerdict.Unknown, PowerState.On, privilege == ProbeVerdict.Good),
                (probe.Reach, probe.Credentials, probe.Privilege, probe.Identity, probe.Power, probe.IsSound));
            IsFitToBeShown(probe.Detail);
        }

        Assert.Empty(Service.Orders);
        await NoSessionIsLeft();
    }

    [Fact]
    public async Task A_privilege_that_the_service_does_not_show_is_unknown_and_leaves_no_session_behind()
    {
        await StartAsync(options => options with { NumbersAccounts = true });
        Faults.BadPath = "/redfish/v1/AccountService";
        Faults.BadAnswer = BadAnswer.ServerError;
        var device = Device();
        for (var round = 0; round < 3; round++)
        {
            var probe = await device.ProbeAsync();
            Assert.Equal((ProbeVerdict.Unknown, true), (probe.Privilege, probe.IsSound));
        }

        await NoSessionIsLeft();
        Assert.Equal(3, Service.SessionsOpened);
    }

    [Fact]
    public async Task A_privilege_that_was_found_is_not_looked_for_with_each_probe_and_one_that_is_missing_is()
    {
        await StartAsync();
        var good = Device();
        await good.ProbeAsync();
        var first = Service.Requests.Count;
        Assert.Equal(ProbeVerdict.Good, (await good.ProbeAsync()).Privilege);
        await NoSessionIsLeft();
        Assert.Equal(4, Service.Requests.Skip(first).Count(each => !each.StartsWith("DELETE", StringComparison.Ordinal))); // root, login, systems, system
        var bad = Device(("user", "reader"));
        await bad.ProbeAsync();
        var second = Service.Requests.Count;
        Assert.Equal(ProbeVerdict.Bad, (await bad.ProbeAsync()).Privilege);
        Assert.Contains(Service.Requests.Skip(second), each => each.Contains("/Roles/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_service_that_answers_401_for_what_is_forbidden_does_not_cost_a_session_a_probe()
    {
        await StartAsync(options => options with { NumbersAccounts = true });
        Faults.TakesForbiddenForUnknown = true;
        var probe = await Device(("user", "operator")).ProbeAsync();
        Assert.True(probe.IsSound, probe.Detail);
        Assert.Equal(1, Service.SessionsOpened);
        await NoSessionIsLeft();
    }

    [Theory]
    [InlineData(Uuid)]
    [InlineData("55759438-4277-4834-3784-823347823834")] // the same with the fields of SMBIOS before 2.6
    [InlineData("3894755577423448 3784823347823834", "38947555774234483784823347823834")]
    [InlineData("other", Serial)]
    [InlineData(" 437xr1138r2 ")]
    public async Task A_machine_that_is_the_node_is_recognised_in_any_spelling(params string[] known)
    {
        await StartAsync();
        var probe = await Device().ProbeAsync(known: known);
        Assert.Equal((ProbeVerdict.Good, true), (probe.Identity, probe.IsSound));
        Assert.Contains(Uuid, probe.SeenIdentity, StringComparison.Ordinal);
        Assert.Contains(Serial, probe.SeenIdentity, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_bmcs_whose_addresses_were_swapped_are_found_before_any_fence()
    {
        await StartAsync();
        var probe = await Device().ProbeAsync(known: ["11111111-2222-4333-8444-555555555555", "CZ1234"]);
        Assert.Equal((ProbeVerdict.Bad, FenceFailure.WrongTarget, false), (probe.Identity, probe.Failure, probe.IsSound));
        Assert.Contains("another machine than n1", probe.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_that_does_not_know_itself_is_neither()
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { Uuid = "", SerialNumber = "To be filled by O.E.M." }] });
        var probe = await Device().ProbeAsync(known: ["11111111-2222-4333-8444-555555555555", "To be filled by O.E.M."]);
        Assert.Equal((ProbeVerdict.Unknown, true), (probe.Identity, probe.IsSound));
    }

    [Fact]
    public async Task A_canned_uuid_beside_a_serial_number_that_the_node_does_not_report_is_neither()
    {
        const string Canned = "100f0e0d-0c0b-0a09-0807-060504030201";
        await StartAsync(options => options with { Systems = [options.Systems[0] with { Uuid = Canned }] });
        var probe = await Device().ProbeAsync(known: Uuid);
        Assert.Equal((ProbeVerdict.Unknown, true), (probe.Identity, probe.IsSound));
    }

    [Fact]
    public async Task The_service_tag_of_Dell_counts_as_a_serial_number_and_the_sku_of_others_does_not()
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { Manufacturer = "Dell Inc.", Sku = "7BX3QW2" }] });
        Assert.Equal(ProbeVerdict.Good, (await Device().ProbeAsync(known: "7bx3qw2")).Identity);
        await using var other = await SimulatedRedfish.StartAsync(new SimulatorOptions
        {
            Users = [new RedfishUser("admin", Password)],
            Systems = [new SimulatedSystem("1", new MemoryPowerSwitch(on: true)) { Manufacturer = "HPE", Sku = "P12345-B21" }],
        });
        await using var device = new RedfishDevice(other.Port, Password);
        Assert.Equal(ProbeVerdict.Bad, (await device.ProbeAsync(known: "P12345-B21")).Identity);
    }

    [Theory]
    [InlineData("uuid", Uuid, true)]
    [InlineData("uuid", "11111111-2222-4333-8444-555555555555", false)]
    [InlineData("serialNumber", "437xr1138r2", true)]
    [InlineData("serialNumber", "OTHER", false)]
    [InlineData("hostName", "n1", true)]
    [InlineData("hostName", "N1.example.org", true)]
    [InlineData("hostName", "n2.example.org", false)]
    public async Task A_machine_that_is_not_the_configured_one_is_never_switched(string parameter, string value, bool right)
    {
        await StartAsync(options => options with { Systems = [options.Systems[0] with { HostName = "n1.example.org" }] });
        var device = Device((parameter, value));
        var probe = await device.ProbeAsync();
        var off = await device.RunAsync(FenceAction.Off);
        if (right)
        {
            Assert.Equal((ProbeVerdict.Good, FenceFailure.None), (probe.Identity, probe.Failure));
            IsObservedOff(off);
        }
        else
        {
            Assert.Equal((ProbeVerdict.Bad, FenceFailure.WrongTarget), (probe.Identity, probe.Failure));
            HasFailed(off, FenceFailure.WrongTarget, "another machine", value);
            Assert.Empty(Service.Orders);
        }
    }
}
