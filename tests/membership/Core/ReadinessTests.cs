using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class ReadinessTests
{
    private readonly StateDriver _driver = new();

    public ReadinessTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.Put(StateDriver.Device("bmc-3", "n3"));
        _driver.TakeEvents();
    }

    [Fact]
    public void Without_devices_in_the_state_nothing_is_said()
    {
        var driver = new StateDriver();
        driver.AllJoinAtNewestLevel();

        Assert.Equal(Readiness.Unknown, driver.State.ReadinessOf(new(3)).Readiness);
    }

    [Fact]
    public void A_target_is_ready_when_two_members_found_its_first_level_sound()
    {
        Assert.Equal((Readiness.Unknown, "not probed yet"), Of(3));

        _driver.Report(1, "bmc-3", "n3");
        Assert.Equal((Readiness.Degraded, "level 1 works from n1, not probed from 1 other"), Of(3));
        _driver.Report(2, "bmc-3", "n3");

        Assert.Equal((Readiness.Ready, ""), Of(3));
        Assert.Equal(["readiness n3 Degraded", "readiness n3 Ready"], _driver.TakeEvents());
    }

    [Fact]
    public void A_level_that_only_waits_for_a_crash_dump_does_not_make_a_node_ready()
    {
        foreach (uint reporter in new uint[] { 1, 2 })
        {
            PathState path = new() { Device = "bmc-3", Target = "n3", Verdict = PathVerdict.PathSound, IsPassive = true };
            path.DeviceVersion = _driver.State.Topology.FindDevice("bmc-3")!.Version;
            _driver.Apply(new Command { PathReport = new() { Node = reporter, Incarnation = _driver.Life(reporter), Paths = { path } } });
        }

        Assert.Equal(Readiness.NotReady, Of(3).Item1);
        FenceDeviceConfig pdu = StateDriver.Device("pdu", "n3");
        pdu.Level = 2;
        _driver.Put(pdu);
        _driver.Report(1, "pdu", "n3");
        _driver.Report(2, "pdu", "n3");
        Assert.Equal((Readiness.Ready, ""), Of(3));
    }

    [Fact]
    public void A_node_that_no_device_names_is_not_ready() => Assert.Equal((Readiness.NotReady, "no fence device names it"), Of(1));

    [Fact]
    public void The_reason_names_the_device_and_what_it_lacks()
    {
        _driver.Report(1, "bmc-3", "n3", PathVerdict.PathBroken, "authentication");
        _driver.Report(2, "bmc-3", "n3", PathVerdict.PathBroken, "wrong-target");

        Assert.Equal((Readiness.NotReady, "level 1 works from no member (n1: bmc-3 authentication, n2: bmc-3 wrong-target)"), Of(3));
    }

    [Fact]
    public void All_devices_of_a_level_are_needed()
    {
        _driver.Put(StateDriver.Device("pdu-3", "n3"));
        _driver.Report(1, "bmc-3", "n3");
        _driver.Report(2, "pdu-3", "n3");

        Assert.Equal(Readiness.NotReady, Of(3).Readiness);
    }

    [Fact]
    public void A_second_level_alone_is_a_poor_thing()
    {
        FenceDeviceConfig second = StateDriver.Device("san", "n3");
        second.Level = 2;
        _driver.Put(second);
        _driver.Report(1, "san", "n3");
        _driver.Report(2, "san", "n3");

        Assert.Equal(Readiness.Degraded, Of(3).Readiness);
    }

    [Fact]
    public void What_was_found_by_a_life_that_is_over_counts_for_nothing()
    {
        _driver.Report(1, "bmc-3", "n3");
        _driver.Report(2, "bmc-3", "n3");
        _driver.Down(2);
        Assert.Equal((Readiness.Ready, ""), Of(3));
        _driver.Down(1);
        Assert.Equal((Readiness.NotReady, "no other member is up to carry it out"), Of(3));

        _driver.Join(1, nonce: 90, boot: "b2");
        Assert.Equal((Readiness.Unknown, "not probed yet"), Of(3));
    }

    [Fact]
    public void What_was_found_of_a_former_version_counts_for_nothing()
    {
        _driver.Report(1, "bmc-3", "n3");
        ulong former = _driver.State.Topology.FindDevice("bmc-3")!.Version;
        FenceDeviceConfig changed = StateDriver.Device("bmc-3", "n3");
        changed.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.0.0.9" });
        _driver.Put(changed);
        Assert.Equal(Readiness.Unknown, Of(3).Readiness);

        Assert.Equal(0UL, _driver.Report(1, "bmc-3", "n3", version: former).Id);
        Assert.Equal(Readiness.Unknown, Of(3).Readiness);
    }

    [Fact]
    public void A_report_of_a_life_that_is_over_is_refused()
    {
        PathReport report = new() { Node = 1, Incarnation = 77 };

        Assert.Equal(OutcomeCode.Stale, _driver.Apply(new Command { PathReport = report }).Code);
    }

    [Fact]
    public void A_path_that_is_unknown_again_is_forgotten()
    {
        _driver.Report(1, "bmc-3", "n3");
        _driver.Report(1, "bmc-3", "n3", PathVerdict.PathUnknown);

        Assert.Empty(_driver.State.PathsTo(new(3)));
    }

    [Fact]
    public void Who_found_a_path_sound_comes_first_and_who_found_it_broken_last()
    {
        _driver.Apply(new Command { NodeAdd = new NodeAdd { Node = 4, Name = "n4", Addresses = { "10.0.0.4:1" }, Who = "ann" } });
        _driver.Join(4);
        _driver.Report(1, "bmc-3", "n3", PathVerdict.PathBroken, "unreachable");
        _driver.Report(4, "bmc-3", "n3");

        Assert.Equal(["n4", "n2", "n1"], _driver.State.ExecutorsFor(_driver.Node(3), new FenceLevel(1, ["bmc-3"]), new(1)).Select(node => node.Name));
    }

    [Fact]
    public void Of_many_members_only_a_few_are_named()
    {
        for (uint node = 4; node <= 9; node++)
        {
            _driver.Add(node);
            _driver.Join(node);
            _driver.Report(node, "bmc-3", "n3", PathVerdict.PathBroken, "unreachable");
        }

        Assert.Equal(
            "level 1 works from no member (n4: bmc-3 unreachable, n5: bmc-3 unreachable, n6: bmc-3 unreachable and 3 more)", Of(3).Because);
    }

    private (Readiness Readiness, string Because) Of(uint node)
    {
        TargetReadiness readiness = _driver.State.ReadinessOf(new(node));
        return (readiness.Readiness, readiness.Because);
    }
}
