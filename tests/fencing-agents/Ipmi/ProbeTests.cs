using Cluster.Tests.BmcSimulator;

namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>Probes: whether "off" would work now, found out without any order.</summary>
public sealed class ProbeTests
{
    private const string Known = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";

    [Fact]
    public async Task A_good_path_is_good_in_everything_that_the_protocol_tells()
    {
        await using var bmc = Start(Known);
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync(Known);
        Assert.True(probe.IsSound, probe.Detail);
        Assert.Equal(
            (ProbeVerdict.Good, ProbeVerdict.Good, ProbeVerdict.Good, ProbeVerdict.Good, PowerState.On, Known),
            (probe.Reach, probe.Credentials, probe.Privilege, probe.Identity, probe.Power, probe.SeenIdentity));
        Assert.Empty(bmc.Controls);
        await Eventually.Holds(() => bmc.SessionsHeld == 0, "the session to be closed");
        Assert.Equal(7, bmc.Requests); // set-up (3), privilege, power, inventory and close: the GUID comes with the session
    }

    [Fact]
    public async Task Swapped_bmcs_are_found_before_any_fence()
    {
        await using var bmc = Start("11111111-2222-4333-8444-555555555555");
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync(Known);
        Assert.Equal((false, ProbeVerdict.Bad, FenceFailure.WrongTarget), (probe.IsSound, probe.Identity, probe.Failure));
        Assert.Contains("11111111-2222-4333-8444-555555555555", probe.Detail, StringComparison.Ordinal);
        Assert.Contains(Known, probe.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CH-0001", ProbeVerdict.Good)]
    [InlineData("bo-0002", ProbeVerdict.Good)]
    [InlineData("PR-0003", ProbeVerdict.Good)]
    [InlineData("PR-0004", ProbeVerdict.Bad)]
    public async Task Where_there_is_no_guid_the_serial_numbers_tell(string known, ProbeVerdict expected)
    {
        await using var bmc = Start(Guid.Empty.ToString(), FruImage.Of("CH-0001", "BO-0002", "PR-0003"));
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync(known);
        Assert.Equal(expected, probe.Identity);
        Assert.Equal("CH-0001, BO-0002, PR-0003", probe.SeenIdentity);
    }

    [Fact]
    public async Task A_guid_that_the_set_up_leaves_out_is_asked_for()
    {
        await using var bmc = Start(Known, inSetup: false);
        await using var device = new IpmiDevice(bmc.Port);
        Assert.Equal(ProbeVerdict.Good, (await device.ProbeAsync(Known)).Identity);
    }

    [Fact]
    public async Task A_bmc_that_tells_nothing_leaves_the_identity_unknown_and_the_path_sound()
    {
        await using var bmc = Start(Guid.Empty.ToString());
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync(Known);
        Assert.Equal((true, ProbeVerdict.Unknown, ""), (probe.IsSound, probe.Identity, probe.SeenIdentity));
    }

    [Theory]
    [InlineData("wrong", "admin", FenceFailure.Authentication)]
    [InlineData("s3cret", "nobody", FenceFailure.Authentication)]
    [InlineData("s3cret", "peon", FenceFailure.Privilege)]
    public async Task Credentials_and_privilege_are_told_apart(string password, string user, FenceFailure expected)
    {
        await using var bmc = Start(Known);
        await using var device = new IpmiDevice(bmc.Port, password, user);
        var probe = await device.ProbeAsync(Known);
        Assert.Equal((false, expected), (probe.IsSound, probe.Failure));
        Assert.Equal(expected == FenceFailure.Privilege ? ProbeVerdict.Good : ProbeVerdict.Bad, probe.Credentials);
        Assert.Equal(expected == FenceFailure.Privilege ? ProbeVerdict.Bad : ProbeVerdict.Unknown, probe.Privilege);
    }

    [Theory]
    [InlineData(FenceAction.Off)]
    [InlineData(FenceAction.Status)]
    [InlineData(FenceAction.On)]
    public async Task Nothing_is_asked_of_a_bmc_that_is_not_the_configured_machines(FenceAction action)
    {
        await using var bmc = Start("11111111-2222-4333-8444-555555555555");
        await using var device = new IpmiDevice(bmc.Port, more: ("identity", Known));
        var result = await device.RunAsync(action);
        Assert.Equal((false, FenceFailure.WrongTarget, PowerState.Unknown), (result.Succeeded, result.Failure, result.Power));
        Assert.Empty(bmc.Controls);
    }

    [Fact]
    public async Task The_configured_identity_lets_the_right_machine_be_fenced_and_overrules_what_is_known()
    {
        await using var bmc = Start(Known);
        await using var device = new IpmiDevice(bmc.Port, more: ("identity", Known));
        Assert.Equal(ProbeVerdict.Good, (await device.ProbeAsync("11111111-2222-4333-8444-555555555555")).Identity);
        Assert.Equal(FenceEvidence.ObservedOff, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    [Fact]
    public async Task A_configured_identity_that_the_bmc_cannot_confirm_stops_every_action()
    {
        await using var bmc = Start(Guid.Empty.ToString());
        await using var device = new IpmiDevice(bmc.Port, more: ("identity", Known));
        Assert.Equal(FenceFailure.Configuration, (await device.RunAsync(FenceAction.Off)).Failure);
        Assert.Empty(bmc.Controls);
    }

    [Fact]
    public async Task A_bmc_answers_only_for_its_named_target_although_another_is_asked_first()
    {
        await using var bmc = Start(Known);
        await using var device = new IpmiDevice(bmc.Port);
        var other = await device.RunAsync(FenceAction.Off, target: "n2");
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (other.Succeeded, other.Evidence, other.Failure));
        Assert.Empty(bmc.Controls);
        Assert.Equal(FenceEvidence.ObservedOff, (await device.RunAsync(FenceAction.Off)).Evidence);
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task Ipmi_sim_tells_its_guid_and_a_good_privilege_is_one_that_suffices_to_switch()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        await using var bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions { MoreUsers = [new("peon", "s3cret", "user")] });
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync("a1234567-89ab-cdef-a123-456789abcdef");
        Assert.True(probe is { IsSound: true, Privilege: ProbeVerdict.Good, Identity: ProbeVerdict.Good }, probe.Detail);
        Assert.True(bmc.PowerIsOn);

        // Whether ipmi_sim holds a user to its limit is its own affair: what the probe said must be what the order then meets.
        await using var peon = new IpmiDevice(bmc.Port, user: "peon");
        var mayNot = (await peon.ProbeAsync()).Privilege == ProbeVerdict.Bad;
        Assert.Equal(mayNot, (await peon.RunAsync(FenceAction.Off)).Failure == FenceFailure.Privilege);
        Assert.Equal(mayNot, bmc.PowerIsOn);
    }

    [Fact]
    public async Task Sixty_four_bmcs_are_probed_and_fenced_at_once()
    {
        var bmcs = Enumerable.Range(0, 64).Select(at => Start($"6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1{at:x2}")).ToArray();
        var devices = bmcs.Select(bmc => new IpmiDevice(bmc.Port)).ToArray();
        try
        {
            var probes = await Task.WhenAll(devices.Select((device, at) => device.ProbeAsync($"6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1{at:x2}")));
            Assert.All(probes, probe => Assert.True(probe is { IsSound: true, Identity: ProbeVerdict.Good }, probe.Detail));
            var results = await Task.WhenAll(devices.Select(device => device.RunAsync(FenceAction.Off)));
            Assert.All(results, result => Assert.Equal(FenceEvidence.ObservedOff, result.Evidence));
            Assert.All(bmcs, bmc => Assert.Equal([0], bmc.Controls));
        }
        finally
        {
            await Task.WhenAll(devices.Select(device => device.DisposeAsync().AsTask()));
            await Task.WhenAll(bmcs.Select(bmc => bmc.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task Its_parameters_are_described_with_types_and_choices()
    {
        var described = await new IpmiAgentFactory().DescribeAsync(null, TestContext.Current.CancellationToken);
        Assert.Equal((FenceAgentKind.Power, false), (described.Kind, described.AcceptsOtherParameters));
        Assert.Equal(
            ["address", "user", "password"], described.Parameters.Where(parameter => parameter.Required).Select(parameter => parameter.Name));
        Assert.Equal(["password", "bmcKey"], described.Parameters.Where(parameter => parameter.Secret).Select(parameter => parameter.Name));
        Assert.Equal(["auto", "17", "3"], described.Parameters.Single(parameter => parameter.Name == "cipherSuite").Choices);
        Assert.Equal(FenceParameterType.Integer, described.Parameters.Single(parameter => parameter.Name == "port").Type);
    }

    private static SimulatedBmc Start(string guid, byte[]? inventory = null, bool inSetup = true) => new(new BmcOptions
    {
        Users = [new BmcUser("admin", "s3cret"), new BmcUser("peon", "s3cret", Privilege: 2)],
        Power = new MemoryPowerSwitch(on: true),
        Guid = Guid.Parse(guid).ToByteArray(bigEndian: true),
        GuidInSetup = inSetup,
        Inventory = inventory ?? [],
    });
}
