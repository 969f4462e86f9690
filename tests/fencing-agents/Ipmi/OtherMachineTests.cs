using Cluster.Tests.BmcSimulator;

namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>Addresses may be exchanged after the last probe: whose a BMC is gets looked at in the session that switches.</summary>
[Tier(Tier.Default)]
public sealed class OtherMachineTests
{
    private const string Mine = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";
    private const string Other = "11111111-2222-4333-8444-555555555555";
    private static readonly FenceNode s_n2 = new("n2") { Identities = [Other, "SN-2222"] };
    private readonly MemoryPowerSwitch _power = new(on: true);

    [Fact]
    public async Task Another_machine_than_the_target_says_it_is_stays_on()
    {
        await using var bmc = Start(Other);
        await RefusesAsync(bmc, new KnownMachine([Mine], Mine, []), Other, Mine);
    }

    [Fact]
    public async Task The_machine_of_another_node_stays_on_also_where_the_target_said_nothing_of_itself()
    {
        await using var bmc = Start(Other);
        await RefusesAsync(bmc, new KnownMachine([], "", [s_n2]), "belongs to n2");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Even_the_right_machine_gets_its_order_only_in_this_nodes_turn(bool isInTurn)
    {
        await using var bmc = Start(Mine);
        await using var device = new IpmiDevice(bmc.Port);

        var result = await device.OffIfAsync(() => Task.FromResult(isInTurn));

        Assert.Equal((isInTurn, !isInTurn), (result.Succeeded, _power.IsOn()));
        Assert.Equal(!isInTurn, result.Detail.Contains("it got no order", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_right_machine_is_switched_off_without_a_packet_more()
    {
        await using var bmc = Start(Mine);
        await using var device = new IpmiDevice(bmc.Port);
        await IsOffAsync(device, KnownMachine.None);
        var plain = await RequestsAsync(bmc);
        _power.Set(true);
        await IsOffAsync(device, new KnownMachine([Mine, "SN-1111"], "", [s_n2]));
        Assert.Equal(plain, await RequestsAsync(bmc) - plain);
    }

    [Fact]
    public async Task A_guid_that_a_probe_found_beside_the_right_serial_number_needs_no_inventory()
    {
        await using var bmc = Start(Mine, FruImage.Of("SN-1111", "", ""));
        await using var device = new IpmiDevice(bmc.Port);
        var probe = await device.ProbeAsync("SN-1111");
        Assert.Equal(ProbeVerdict.Good, probe.Identity);
        var before = await RequestsAsync(bmc);
        await IsOffAsync(device, new KnownMachine(["SN-1111"], probe.SeenIdentity, [s_n2]));
        var known = await RequestsAsync(bmc) - before;
        _power.Set(true);
        await IsOffAsync(device, new KnownMachine(["SN-1111"], "", [s_n2]));
        Assert.True(await RequestsAsync(bmc) - before - known > known, "the inventory is read where nothing else tells");
    }

    [Fact]
    public async Task A_bmc_that_tells_no_identity_can_be_fenced()
    {
        await using var bmc = Start(Guid.Empty.ToString());
        await using var device = new IpmiDevice(bmc.Port);
        await IsOffAsync(device, new KnownMachine([Mine, "SN-1111"], "", [s_n2]));
    }

    [Fact]
    public async Task While_the_inventory_that_would_settle_it_is_silent_a_bmc_with_another_guid_is_neither_switched_nor_another_machines()
    {
        await using var bmc = Start(Other, FruImage.Of("SN-1111", "", ""));
        bmc.Faults.InventoryIsSilent = true;
        await using var device = new IpmiDevice(bmc.Port);
        var result = await device.OffAsync(new KnownMachine([Mine, "SN-1111"], "", []));
        Assert.Equal((false, FenceFailure.TimedOut), (result.Succeeded, result.Failure));
        Assert.Empty(bmc.Controls);

        bmc.Faults.InventoryIsSilent = false;
        await IsOffAsync(device, new KnownMachine([Mine, "SN-1111"], "", []));
    }

    [Fact]
    public async Task The_guid_of_another_node_is_enough_to_refuse_it_though_the_inventory_is_silent()
    {
        await using var bmc = Start(Other, FruImage.Of("SN-2222", "", ""));
        bmc.Faults.InventoryIsSilent = true;
        await RefusesAsync(bmc, new KnownMachine([Mine, "SN-1111"], "", [s_n2]), "belongs to n2");
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task Ipmi_sim_is_refused_by_another_guid_and_fenced_by_its_own()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        await using var bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        await using var device = new IpmiDevice(bmc.Port);
        Assert.Equal(FenceFailure.WrongTarget, (await device.OffAsync(new KnownMachine([Mine], "", []))).Failure);
        Assert.True(bmc.PowerIsOn);
        await IsOffAsync(device, new KnownMachine(["a1234567-89ab-cdef-a123-456789abcdef"], "", [s_n2]));
        Assert.False(bmc.PowerIsOn);
    }

    private static async Task RefusesAsync(SimulatedBmc bmc, KnownMachine machine, params string[] words)
    {
        await using var device = new IpmiDevice(bmc.Port);
        var result = await device.OffAsync(machine);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.WrongTarget), (result.Succeeded, result.Evidence, result.Failure));
        Assert.All(words, word => Assert.Contains(word, result.Detail, StringComparison.Ordinal));
        Assert.Empty(bmc.Controls);
    }

    /// <summary>How many packets it got, the one that closes the last session included.</summary>
    private static async Task<int> RequestsAsync(SimulatedBmc bmc)
    {
        await Eventually.Holds(() => bmc.SessionsHeld == 0, "the session to be closed");
        return bmc.Requests;
    }

    private static async Task IsOffAsync(IpmiDevice device, KnownMachine machine)
    {
        var result = await device.OffAsync(machine);
        Assert.True(result is { Succeeded: true, Evidence: FenceEvidence.ObservedOff }, result.Detail);
    }

    private SimulatedBmc Start(string guid, byte[]? inventory = null) => new(new BmcOptions
    {
        Users = [new BmcUser("admin", "s3cret")],
        Power = _power,
        Guid = Guid.Parse(guid).ToByteArray(bigEndian: true),
        Inventory = inventory ?? [],
    });
}
