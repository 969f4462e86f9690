using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.FenceNames;

/// <summary>A reboot is off at every device of a level, observed, then on at every one. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public class RebootNameTests
{
    private readonly DeviceRack _rack = new();

    [Fact]
    public void A_reboot_by_one_device_is_off_and_then_on_there_and_ends_with_the_device_gone__reboot()
    {
        _rack.Works("true1");
        _rack.Fence(FenceKind.Reboot);
        Assert.Equal(["off true1", "on true1"], _rack.Asked);
        Assert.Equal((Evidence.ObservedOff, "powered-on"), (_rack.Fencing.Operation.Evidence, _rack.Fencing.Operation.Result));

        _rack.Fencing.Driver.Commit(new Command { DeviceRemove = new DeviceRemove { Name = "true1", Who = "ann" } });
        Assert.Null(_rack.State.Topology.FindDevice("true1"));
    }

    [Fact]
    public void All_are_off_before_any_is_on_within_the_time_of_off_and_a_failure_to_switch_on_changes_nothing__remap_simple()
    {
        _rack.Works("true1", device => (device.OffTimeoutMs, device.OnTimeoutMs) = (1000, 10_000))
            .Works("true2", device => (device.OffTimeoutMs, device.OnTimeoutMs) = (2000, 20_000))
            .Arrange((1, "true1 true2"));
        _rack.NothingSwitchesOn = true;
        _rack.Fence(FenceKind.Reboot);

        Assert.Equal(["off true1+true2", "on true1+true2"], _rack.Asked.Take(2));
        // They work at the same time, so the longest time of off is that of the level.
        Assert.Equal((2000U, 20_000U), (_rack.Fencing.Operation.Attempts[0].DeadlineMs, _rack.Fencing.Operation.Attempts[1].DeadlineMs));
        Assert.Equal((NodeLifeState.Fenced, Evidence.ObservedOff), (_rack.Fencing.Driver.StateOf(3), _rack.Fencing.Operation.Evidence));
    }

    [Fact]
    public void What_is_to_stay_off_is_not_switched_on__remap_simple_off()
    {
        _rack.Works("true1").Works("true2").Arrange((1, "true1 true2"));
        _rack.Fence(FenceKind.Off, seconds: 2);

        Assert.Equal(["off true1+true2"], _rack.Asked);
        Assert.Equal("fenced", _rack.Fencing.Operation.Result);
    }

    [Fact]
    public void A_second_level_reboots_with_all_its_devices_after_the_first_failed__remap_complex_1()
    {
        _rack.Fails("false1").Works("true1").Works("true2").Arrange((1, "false1"), (2, "true1 true2"));
        _rack.Fence(FenceKind.Reboot);

        Assert.Equal(["off false1", "off true1+true2", "on true1+true2"], _rack.Asked);
        Assert.Equal("powered-on", _rack.Fencing.Operation.Result);
    }

    [Fact]
    public void Only_the_level_that_succeeded_is_switched_on__remap_complex_2()
    {
        _rack.Fails("false1").Works("true1").Fails("false2").Works("true3").Works("true2")
            .Arrange((1, "false1"), (2, "true1 false2 true3"), (3, "true2"));
        _rack.Fence(FenceKind.Reboot);

        Assert.Equal(["off false1", "off true1+false2+true3", "off true2", "on true2"], _rack.Asked);
        Assert.Equal("powered-on", _rack.Fencing.Operation.Result);
    }
}
