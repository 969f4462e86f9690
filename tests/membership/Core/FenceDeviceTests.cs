using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class FenceDeviceTests
{
    private readonly StateDriver _driver = new();

    public FenceDeviceTests() => _driver.AllJoinAtNewestLevel();

    [Fact]
    public void A_device_has_the_log_index_of_its_last_change_as_its_version()
    {
        CommandOutcome first = _driver.Put(StateDriver.Device("bmc-2", "n2"));
        Assert.Equal(first.Index, _driver.State.Topology.FindDevice("bmc-2")!.Version);

        FenceDeviceConfig changed = StateDriver.Device("bmc-2", "n2");
        changed.Level = 2;
        CommandOutcome second = _driver.Put(changed, basedOn: first.Id);

        Assert.Equal((second.Index, 2), (second.Id, _driver.State.Topology.FindDevice("bmc-2")!.Level));
    }

    [Fact]
    public void A_change_that_changes_nothing_is_none()
    {
        ulong version = _driver.Put(StateDriver.Device("bmc-2", "n2")).Id;
        _driver.TakeEvents();

        Assert.Equal(version, _driver.Put(StateDriver.Device("bmc-2", "n2")).Id);
        Assert.Empty(_driver.TakeEvents());
    }

    [Fact]
    public void A_change_made_from_an_older_version_is_a_conflict_that_names_both()
    {
        ulong version = _driver.Put(StateDriver.Device("bmc-2", "n2")).Id;

        CommandOutcome outcome = _driver.Put(StateDriver.Device("bmc-2", "n2", "n3"), basedOn: version - 1);

        Assert.Equal(OutcomeCode.Conflict, outcome.Code);
        Assert.Equal(
            $"fence device bmc-2 was to be changed from version {version - 1}, but version {version}, by ann, is in force; read it and try again", outcome.Detail);
        Assert.Equal(OutcomeCode.Conflict, _driver.Put(StateDriver.Device("bmc-2", "n2", "n3"), basedOn: 0).Code);
    }

    public static TheoryData<string, string> Faults() => new()
    {
        { "name", "a device's name has 1 to 64 characters" },
        { "agent", "name its agent" },
        { "targets", "it names no targets" },
        { "pattern", "is not a regular expression" },
        { "backtracking", "can't be matched in linear time" },
        { "level", "levels go from 1 to 9, not 10" },
        { "delay", "its maximum delay 5 ms is less than its base 10 ms" },
        { "timeout", "its timeout for off must be 1 to 3600000 ms, not 0" },
        { "twice", "the parameter 'address' is invalid" },
        { "line", "the value of parameter password is invalid" },
        { "plugs", "the plugs of n2 are invalid" },
        { "target delay", "the delay of n2 is 3600000 ms" },
        { "target delays", "name each target once" },
        { "size", "keep it within 65536" },
    };

    [Theory]
    [MemberData(nameof(Faults))]
    public void What_can_not_be_is_refused_with_a_reason(string what, string reason)
    {
        FenceDeviceConfig device = StateDriver.Device("bmc-2", "n2");
        switch (what)
        {
            case "name": device.Name = "a b"; break;
            case "agent": device.Agent = ""; break;
            case "targets": device.Targets = null; break;
            case "pattern": device.Targets.Pattern = "n["; break;
            case "backtracking": device.Targets.Pattern = @"(n)\1"; break;
            case "level": device.Level = 10; break;
            case "delay": (device.DelayBaseMs, device.DelayMaxMs) = (10, 5); break;
            case "target delay": device.TargetDelays.Add(new TargetDelay { Target = "n2", DelayMs = 3_600_000 }); break;
            case "target delays": device.TargetDelays.AddRange([new TargetDelay { Target = "n2" }, new TargetDelay { Target = "n2" }]); break;
            case "timeout": device.OffTimeoutMs = 0; break;
            case "plugs": device.Plugs.Add(new PlugMap { Target = "n2" }); break;
            case "line": device.Parameters.Add(new DeviceParameter { Name = "password", Value = "hunter2\naction=on" }); break;
            case "twice": device.Parameters.AddRange([new DeviceParameter { Name = "address" }, new DeviceParameter { Name = "address" }]); break;
            default:
                device.Parameters.AddRange(Enumerable.Range(0, 20).Select(i => new DeviceParameter { Name = $"p{i}", Value = new string('x', 4000) }));
                break;
        }

        CommandOutcome outcome = _driver.Put(device);

        Assert.Equal(OutcomeCode.Malformed, outcome.Code);
        Assert.Contains(reason, outcome.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", outcome.Detail, StringComparison.Ordinal);
        Assert.Empty(_driver.State.Topology.Devices);
    }

    [Fact]
    public void Before_the_level_is_reached_nothing_of_it_is_known()
    {
        var driver = new StateDriver();
        driver.AllJoin();
        driver.AtMembershipLevel();

        Assert.Equal(OutcomeCode.Malformed, driver.Put(StateDriver.Device("bmc-2", "n2")).Code);
        Assert.Empty(driver.State.Topology.Devices);
    }

    [Fact]
    public void A_device_that_a_topology_names_stays()
    {
        _driver.Put(StateDriver.Device("bmc-2", "n2"));
        Assert.True(_driver.Arrange(StateDriver.Level(3, "n2", "bmc-2")).Accepted);

        CommandOutcome outcome = _driver.RemoveDevice("bmc-2");
        Assert.Equal(OutcomeCode.WrongState, outcome.Code);
        Assert.Equal("fence device bmc-2 can't be removed: the topology names it at level 3; take it out of the topology first", outcome.Detail);

        _driver.Arrange();
        Assert.True(_driver.RemoveDevice("bmc-2").Accepted);
        Assert.Equal(OutcomeCode.NotFound, _driver.RemoveDevice("bmc-2").Code);
    }

    [Fact]
    public void A_topology_names_only_what_is_there()
    {
        CommandOutcome outcome = _driver.Arrange(StateDriver.Level(1, "n2", "bmc-2"));

        Assert.Equal("the fencing topology can't be changed: entry 1: there is no device bmc-2; configure it first", outcome.Detail);
        _driver.Put(StateDriver.Device("bmc-2", "n2"));
        Assert.False(_driver.Arrange(StateDriver.Level(0, "n2", "bmc-2")).Accepted);
        Assert.False(_driver.Arrange(StateDriver.Level(1, "n2", "bmc-2", "bmc-2")).Accepted);
        Assert.False(_driver.Arrange(StateDriver.Level(1, "n2")).Accepted);
    }

    [Fact]
    public void Without_a_topology_each_device_makes_the_level_that_it_carries()
    {
        FenceDeviceConfig second = StateDriver.Device("san");
        second.Level = 2;
        second.Targets.Pattern = "n[23]";
        _driver.Put(StateDriver.Device("pdu-b", "n2"));
        _driver.Put(StateDriver.Device("pdu-a", "n2"));
        _driver.Put(second);

        Assert.Equal("1: pdu-a pdu-b, 2: san", Levels(2));
        Assert.Equal("2: san", Levels(3));
        Assert.False(_driver.State.Topology.Names(_driver.Node(1)));
    }

    [Fact]
    public void Of_a_topology_the_closest_kind_of_entry_counts()
    {
        foreach (string name in new[] { "a", "b", "c" })
        {
            _driver.Put(StateDriver.Device(name, "elsewhere"));
        }

        NodeConfigure labels = new() { Node = 3, SetLabels = true };
        labels.Labels.Add(new Label { Key = "rack", Value = "r1" });
        _driver.Configure(labels);
        TopologyLevel byLabel = StateDriver.Level(1, "", "c");
        byLabel.Targets = new TargetSelector();
        byLabel.Targets.Labels.Add(new Label { Key = "rack", Value = "r1" });
        TopologyLevel byPattern = StateDriver.Level(1, "", "b");
        byPattern.Targets = new TargetSelector { Pattern = "n[12]" };
        Assert.True(_driver.Arrange(byLabel, byPattern, StateDriver.Level(2, "n1", "a")).Accepted);

        Assert.Equal(("2: a", "1: b", "1: c"), (Levels(1), Levels(2), Levels(3)));
    }

    [Fact]
    public void A_pattern_matches_the_whole_name()
    {
        FenceDeviceConfig device = StateDriver.Device("bmc");
        device.Targets.Pattern = "1|n2";
        _driver.Put(device);

        Assert.Equal(("", "1: bmc"), (Levels(1), Levels(2)));
    }

    [Fact]
    public void A_level_with_a_disabled_device_is_not_used()
    {
        FenceDeviceConfig disabled = StateDriver.Device("pdu-b", "n2");
        disabled.Disabled = true;
        _driver.Put(StateDriver.Device("pdu-a", "n2"));
        _driver.Put(disabled);

        Assert.Equal("", Levels(2));
        Assert.True(_driver.State.Topology.Names(_driver.Node(2)));
        Assert.Equal("level 1 needs pdu-b, which is disabled", _driver.State.ReadinessOf(new(2)).Because);
    }

    [Fact]
    public void What_a_device_lists_is_known_from_the_reports_about_it()
    {
        FenceDeviceConfig device = StateDriver.Device("pdu");
        device.Targets.ListedByDevice = true;
        _driver.Put(device);
        Assert.Equal("", Levels(2));

        _driver.Report(1, "pdu", "n2");
        Assert.Equal("1: pdu", Levels(2));
    }

    [Fact]
    public void Everything_is_saved_and_restored()
    {
        _driver.Put(StateDriver.Device("bmc-2", "n2"));
        _driver.Arrange(StateDriver.Level(3, "n2", "bmc-2"));
        _driver.Report(1, "bmc-2", "n2");

        ClusterState copy = _driver.Copy();

        Assert.Equal("bmc-2", Assert.Single(copy.Topology.LevelsOf(copy.FindNode("n2")!)).Devices[0]);
        Assert.Equal(_driver.State.ReadinessOf(new(2)), copy.ReadinessOf(new(2)));
        Assert.Equal(_driver.State.Save(), copy.Save());
    }

    private string Levels(uint node) => string.Join(
        ", ", _driver.State.Topology.LevelsOf(_driver.Node(node)).Select(level => $"{level.Number}: {string.Join(' ', level.Devices)}"));
}
