using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.FenceNames;

/// <summary>Which devices are asked, in which order, and when that is enough. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public class TopologyNameTests
{
    private readonly DeviceRack _rack = new();

    [Fact]
    public void Devices_that_all_fail_are_all_tried_and_nothing_is_taken_for_stopped__fence_multi_device_failure()
    {
        _rack.Fails("false1").Fails("false2", device => device.Level = 2).Fails("false3", device => device.Level = 3);
        _rack.Fence();

        Assert.Equal(["off false1", "off false2", "off false3"], _rack.Asked);
        Assert.Equal(NodeLifeState.Down, _rack.Fencing.Driver.StateOf(3));
        Assert.Equal(FencePhase.SeekingEvidence, _rack.Fencing.Operation.Phase);
        Assert.All(_rack.Fencing.Operation.Attempts, attempt => Assert.Equal((false, "unreachable"), (attempt.Succeeded, attempt.Failure)));
    }

    [Fact]
    public void When_one_device_fails_the_next_is_tried_and_after_a_success_none__fence_device_failure_rollover()
    {
        _rack.Fails("false1").Works("true1", device => device.Level = 2).Fails("false2", device => device.Level = 3);
        _rack.Fence();

        Assert.Equal(["off false1", "off true1"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void All_devices_of_a_level_are_used__topology_simple()
    {
        _rack.Works("true1").Works("true2").Arrange((1, "true1 true2"));
        _rack.Fence();

        Assert.Equal(["off true1+true2"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void When_all_levels_were_taken_away_the_devices_that_name_the_node_still_fence_it__topology_add_remove()
    {
        _rack.Works("true").Arrange((4, "true"));
        Assert.Equal(4, Assert.Single(LevelsOfN3()).Number);
        _rack.Arrange();
        Assert.Equal(1, Assert.Single(LevelsOfN3()).Number);
        _rack.Fence();

        Assert.Equal(["off true"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void When_the_device_of_a_level_fails_that_of_the_next_is_tried__topology_device_fails()
    {
        _rack.Fails("false").Works("true").Arrange((1, "false"), (2, "true"));
        _rack.Fence();

        Assert.Equal(["off false", "off true"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void A_level_of_which_one_device_fails_has_failed_whatever_the_other_did__topology_multi_level_fails()
    {
        _rack.Works("true1").Works("true2").Works("true3").Works("true4").Fails("false1").Fails("false2")
            .Arrange((1, "false1 true1"), (2, "true2 false2"), (3, "true3 true4"));
        _rack.Fence();

        Assert.Equal(["off false1+true1", "off true2+false2", "off true3+true4"], _rack.Asked);
        AssertFenced();
        Assert.Equal(3, _rack.Fencing.Operation.Attempts.Single(attempt => attempt.Succeeded).Level);
    }

    [Fact]
    public void A_level_that_lacks_a_device_is_passed_over_and_a_device_that_is_not_there_can_not_be_named__topology_missing_devices()
    {
        _rack.Works("true1", device => device.Disabled = true).Works("true2").Fails("false2").Works("true3").Works("true4");
        TopologyConfigure wrong = new() { Who = "ann" };
        wrong.Levels.Add(StateDriver.Level(1, "n3", "nobody", "true1"));
        ulong request = _rack.Fencing.Driver.Node.Submit(new Command { TopologyConfigure = wrong }, _rack.Fencing.Driver.Now);
        _rack.Fencing.Run(0.1);
        CommandOutcome refused = _rack.Fencing.Driver.Outcomes.Single(outcome => outcome.Request == request).Outcome;
        Assert.Equal((OutcomeCode.Malformed, true), (refused.Code, refused.Detail.Contains("there is no device nobody", StringComparison.Ordinal)));

        _rack.Arrange((1, "true1"), (2, "true2 false2"), (3, "true3 true4"));
        _rack.Fence();

        Assert.Equal(["off true2+false2", "off true3+true4"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void A_level_that_was_removed_is_not_used__topology_level_removal()
    {
        _rack.Works("true1").Works("true2").Works("true3").Fails("false1").Fails("false2")
            .Arrange((1, "false1 true1"), (2, "true2 false2"), (3, "true3"));
        _rack.Arrange((1, "false1 true1"), (3, "true3"));
        _rack.Fence();

        Assert.Equal(["off false1+true1", "off true3"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void A_level_may_name_its_targets_by_a_pattern__topology_level_pattern()
    {
        _rack.Works("true").Works("other");
        TopologyLevel level = StateDriver.Level(2, "", "true");
        level.Targets = new TargetSelector { Pattern = "n[0-9]+" };
        TopologyLevel others = StateDriver.Level(1, "", "other");
        others.Targets = new TargetSelector { Pattern = "db-.*" };
        _rack.Fencing.Arrange(level, others);
        _rack.Fence();

        Assert.Equal(["off true"], _rack.Asked);
        AssertFenced();
    }

    [Fact]
    public void Only_the_first_level_is_delayed_and_by_its_base__topology_delays()
    {
        _rack.Works("true1", device => device.DelayBaseMs = 1000).Fails("false1").Works("true2", device => device.DelayBaseMs = 2000).Works("true3")
            .Arrange((1, "true1 false1"), (2, "true2 true3"));
        _rack.Fencing.Down(3);
        Assert.Empty(_rack.Fencing.Driver.Orders);
        _rack.Fencing.Run(0.98);
        Assert.Empty(_rack.Fencing.Driver.Orders);
        _rack.Fencing.Run(0.04);
        Assert.Equal(["true1", "false1"], Assert.Single(_rack.Fencing.Driver.Orders).Devices);

        _rack.Play(0.2);

        Assert.Equal([1000U, 0U], _rack.Fencing.Operation.Attempts.Select(attempt => attempt.DelayMs));
        AssertFenced();
    }

    [Fact]
    public void Which_devices_can_fence_a_node_is_told_for_each_node__list_devices()
    {
        _rack.Works("true1").Works("true2", device => device.Targets.Names.AddRange(["n1", "n2"])).Works("true3", device => device.Targets.Pattern = ".*");

        Assert.Equal(["true2", "true3"], DevicesOf("n1"));
        Assert.Equal(["true1", "true2", "true3"], DevicesOf("n3"));
    }

    private IReadOnlyList<FenceLevel> LevelsOfN3() => _rack.State.Topology.LevelsOf(_rack.State.FindNode("n3")!);

    private IEnumerable<string> DevicesOf(string node) => _rack.State.Topology.LevelsOf(_rack.State.FindNode(node)!).SelectMany(level => level.Devices);

    private void AssertFenced()
    {
        Assert.Equal(NodeLifeState.Fenced, _rack.Fencing.Driver.StateOf(3));
        Assert.Equal((Evidence.ObservedOff, "fenced"), (_rack.Fencing.Operation.Evidence, _rack.Fencing.Operation.Result));
    }
}
