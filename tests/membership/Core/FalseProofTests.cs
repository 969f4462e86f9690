using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A node that a device has reported off, and that comes back on the same boot of its machine, never was off.</summary>
public sealed class FalseProofTests
{
    private readonly StateDriver _driver = new();

    public FalseProofTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.Put(StateDriver.Device("bmc-n3", "n3"));
    }

    private IReadOnlyList<FenceLevel> Levels => _driver.State.Topology.LevelsOf(_driver.Node(3));

    [Fact]
    public void It_may_not_join_before_its_machine_has_booted_and_is_told_which_device_was_wrong()
    {
        ObserveOff();

        CommandOutcome outcome = _driver.Join(3, nonce: 30, boot: "b1");

        Assert.Equal(OutcomeCode.NotProvenStopped, outcome.Code);
        Assert.Contains("n3 can't join yet: bmc-n3 reported it off, but its machine has not rebooted since", outcome.Detail, StringComparison.Ordinal);
        Assert.True(_driver.Join(3, nonce: 31, boot: "b2").Accepted);
    }

    [Fact]
    public void A_join_that_was_asked_before_the_machine_was_off_and_comes_late_says_nothing_of_the_device()
    {
        ObserveOff();
        NodeJoin late = new() { Node = 3, Name = "n3", Nonce = 30, BootId = "b1", FeatureLevel = FeatureLevels.Understood };

        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Apply(new Command { NodeJoin = late }).Code);

        Assert.Single(Levels);
    }

    [Fact]
    public void The_device_is_not_used_for_that_node_again_until_it_is_configured_anew()
    {
        ObserveOff();
        Assert.Single(Levels);
        _driver.TakeEvents();

        _driver.Join(3, nonce: 30, boot: "b1");
        _driver.Join(3, nonce: 31, boot: "b1");

        Assert.Empty(Levels);
        Assert.Equal(["readiness n3 NotReady"], _driver.TakeEvents());

        // The event carries these words, so they are those of the release (S1).
        Assert.Equal("level 1 needs bmc-n3, which reported n3 off while it ran on", _driver.State.ReadinessOf(new(3)).Because);
        Assert.Equal("level 1 needs bmc-n3, which reported n3 off while it ran on", _driver.Copy().ReadinessOf(new(3)).Because);

        FenceDeviceConfig mended = StateDriver.Device("bmc-n3", "n3");
        mended.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.1.0.3" });
        Assert.True(_driver.Put(mended).Accepted);
        Assert.Single(Levels);
    }

    [Fact]
    public void Where_only_a_cable_was_moved_the_same_configuration_again_is_enough()
    {
        ObserveOff();
        _driver.Join(3, nonce: 30, boot: "b1");
        Assert.Empty(Levels);

        Assert.True(_driver.Put(StateDriver.Device("bmc-n3", "n3")).Accepted);

        Assert.Single(Levels);
    }

    [Fact]
    public void A_device_that_was_mended_meanwhile_is_used()
    {
        ObserveOff();
        FenceDeviceConfig mended = StateDriver.Device("bmc-n3", "n3");
        mended.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.1.0.3" });
        _driver.Put(mended);

        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 30, boot: "b1").Code);

        Assert.Single(Levels);
    }

    [Theory]
    [InlineData("", Evidence.ObservedOff)]
    [InlineData("b1", Evidence.SelfFenced)]
    [InlineData("b1", Evidence.ConfirmedByHuman)]
    public void Where_nothing_tells_boots_apart_and_where_no_device_has_looked_it_joins(string boot, Evidence evidence)
    {
        ObserveOff(evidence);

        Assert.True(_driver.Join(3, nonce: 30, boot: boot).Accepted);
        Assert.Single(Levels);
    }

    [Fact]
    public void While_older_builds_are_among_the_members_it_joins_as_it_does_there()
    {
        StateDriver driver = new();
        driver.AllJoin();
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Archive } });
        driver.Down(3);
        ulong operation = driver.State.OpenOperations.Single().Id.Value;
        driver.Start(operation, 1, 1);
        driver.End(operation, 1, true, Evidence.ObservedOff);

        Assert.True(driver.Join(3, nonce: 30, boot: "b1").Accepted);
    }

    private void ObserveOff(Evidence evidence = Evidence.ObservedOff)
    {
        _driver.Down(3);
        ulong operation = _driver.State.OpenOperations.Single().Id.Value;
        FenceAttemptStart start = new()
        {
            Operation = operation, Attempt = 1, Executor = 1, ExecutorIncarnation = _driver.Life(1), Level = 1, Action = AttemptAction.SwitchOff,
        };
        start.Devices.Add("bmc-n3");
        Assert.True(_driver.Apply(new Command { FenceAttemptStart = start }).Accepted);
        Assert.True(_driver.End(operation, 1, true, evidence).Accepted);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(3).State);
    }
}
