using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The phases of a fencing drill in the replicated state.</summary>
public sealed class DrillTests
{
    private readonly DrillBench _bench = new();

    private StateDriver Driver => _bench.Driver;

    [Fact]
    public void A_node_is_drained_fenced_and_undrained_and_the_date_is_recorded()
    {
        _bench.Rejoining();
        Assert.True(_bench.Target.IsDraining);
        Assert.Empty(_bench.Proven);

        Driver.AtUnixMs = 9000;
        _bench.Boot();

        Assert.Equal(DrillResult.DrillPassed, _bench.Drill.Result);
        Assert.False(_bench.Target.IsDraining);
        LevelProof proof = Assert.Single(_bench.State.Drills.ProofsOf(_bench.Target, _bench.State.Topology));
        Assert.Equal((1, 9000), (proof.Level.Number, proof.AtUnixMs));
    }

    [Fact]
    public void A_node_that_an_operator_had_drained_stays_drained()
    {
        Driver.Configure(new NodeConfigure { Node = 3, Draining = true });
        _bench.Rejoining().Boot();
        Assert.Equal((DrillResult.DrillPassed, true), (_bench.Drill.Result, _bench.Target.IsDraining));
    }

    [Fact]
    public void A_node_with_a_group_member_is_not_fenced()
    {
        ulong member = Driver.JoinGroup(3, 33).Id;
        Driver.Ack(_bench.State.FindGroup("locks")!.Generation.Value, member);
        Assert.True(_bench.Open().Accepted);

        _bench.Step();
        _bench.Step(timedOutMs: 2000);

        _bench.AssertFailed(DrillPhase.DrillDraining, "n3 still has members in locks");
        Assert.Empty(_bench.State.Operations);
    }

    [Fact]
    public void Ending_the_draining_cancels_it()
    {
        _bench.Open();
        Driver.Configure(new NodeConfigure { Node = 3, Draining = false });
        _bench.AssertFailed(DrillPhase.DrillDraining, "ended the draining");
    }

    [Fact]
    public void A_node_that_fails_during_the_draining_ends_it_without_blame()
    {
        _bench.Open();
        Driver.Down(2);
        _bench.AssertFailed(DrillPhase.DrillDraining, "n2 is not up");
        Assert.Equal(DeviceStanding.StandingUnseen, _bench.StandingOf(3, "bmc3"));
    }

    [Fact]
    public void After_a_failed_level_the_running_node_may_rejoin()
    {
        _bench.Switching().End(failure: "authentication");
        _bench.Step();

        _bench.AssertFailed(DrillPhase.DrillFencing, "level 1 failed (authentication)");
        Assert.True(_bench.Boot("b1").Accepted);
    }

    [Fact]
    public void Success_of_another_level_proves_nothing()
    {
        _bench.Switching().End(failure: "still-on");
        _bench.Start(AttemptAction.SwitchOff);
        _bench.End(Evidence.ObservedOff);
        _bench.Boot();
        _bench.Step();
        _bench.AssertFailed(DrillPhase.DrillFencing, "still-on");
    }

    [Fact]
    public void A_lost_executor_is_no_verdict()
    {
        _bench.Switching().End(failure: AttemptFailures.Unreported);
        Assert.Equal(1, _bench.State.Drills.LevelFor(_bench.Operation));

        _bench.Start(AttemptAction.SwitchOff);
        _bench.End(Evidence.ObservedOff);
        _bench.Step();
        _bench.Boot();
        Assert.Equal([1], _bench.Proven);
    }

    [Fact]
    public void A_confirmation_proves_no_level()
    {
        _bench.Switching();
        Driver.Confirm(3);
        _bench.AssertFailed(DrillPhase.DrillFencing, "ended as confirmed");
    }

    [Fact]
    public void An_operator_who_fences_the_node_meanwhile_gets_it_fenced()
    {
        _bench.Switching();
        Driver.Fence(3);
        _bench.AssertFailed(DrillPhase.DrillFencing, "op asked to fence n3");
        Assert.True(_bench.Operation.IsAskedFor);
    }

    [Fact]
    public void A_device_that_stops_two_nodes_is_disproved_and_the_other_node_can_still_be_fenced()
    {
        _bench.Switching().End(Evidence.ObservedOff);
        Driver.Down(2);

        _bench.AssertFailed(DrillPhase.DrillChecking, "n2 fell silent");
        Assert.Equal(DeviceStanding.StandingDisproved, _bench.StandingOf(3, "bmc3"));
        Assert.Equal(DeviceStanding.StandingUnseen, _bench.StandingOf(3, "pdu"));
        Assert.Equal(DeviceStanding.StandingUnseen, _bench.StandingOf(2, "bmc2"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Exchanged_devices_are_both_disproved_whichever_is_noticed_first(bool attemptEndsFirst)
    {
        _bench.Switching();
        if (attemptEndsFirst)
        {
            _bench.End(failure: AttemptFailures.OffWhileRunning);
        }

        Driver.Down(2);

        _bench.AssertFailed(attemptEndsFirst ? DrillPhase.DrillChecking : DrillPhase.DrillFencing, "may be exchanged");
        Assert.Equal(DeviceStanding.StandingDisproved, _bench.StandingOf(3, "bmc3"));
        Assert.Equal(DeviceStanding.StandingDisproved, _bench.StandingOf(2, "bmc2"));
    }

    [Fact]
    public void A_node_that_fails_after_the_check_does_not_count()
    {
        _bench.Rejoining();
        Driver.Down(2);
        _bench.Boot();
        Assert.Equal([1], _bench.Proven);
    }

    [Theory]
    [InlineData(Evidence.ObservedOff)]
    [InlineData(Evidence.SelfFenced)]
    public void A_return_on_the_same_boot_fails(Evidence evidence)
    {
        _bench.Rejoining(evidence).Boot("b1");
        _bench.AssertFailed(DrillPhase.DrillRejoining, "has not rebooted");
    }

    [Fact]
    public void A_node_that_can_not_be_switched_on_fails()
    {
        _bench.Rejoining();
        while (_bench.Operation.Phase != FencePhase.Closed)
        {
            _bench.Start(AttemptAction.SwitchOn);
            _bench.End(failure: "device");
        }

        _bench.AssertFailed(DrillPhase.DrillRejoining, "could not be switched on");
    }

    [Fact]
    public void A_node_that_was_cut_off_must_be_rebooted_by_hand()
    {
        _bench.Rejoining(Evidence.FabricCut);
        Assert.Contains("lost its access, then reboot it by hand", _bench.Drill.Steps[^1].Text, StringComparison.Ordinal);
        Assert.False(_bench.Boot("b1").Accepted);
        Assert.Equal(DrillResult.DrillRunning, _bench.Drill.Result);

        _bench.Boot();
        Assert.Equal([1], _bench.Proven);
    }

    [Fact]
    public void A_proof_outlasts_a_longer_timeout_but_not_another_plug()
    {
        _bench.Rejoining(request: DrillBench.Request(level: 2)).Boot();
        FenceDeviceConfig pdu = DrillBench.Pdu();
        pdu.OffTimeoutMs = 9000;
        Assert.True(Driver.Put(pdu).Accepted);
        Assert.Equal([2], _bench.Proven);

        pdu.Plugs.Add(new PlugMap { Target = "n3", Plugs = { "7" } });
        Assert.True(Driver.Put(pdu).Accepted);
        Assert.Empty(_bench.Proven);
    }

    [Theory]
    [InlineData("own", DrillResult.DrillPassed)]
    [InlineData("other", DrillResult.DrillFailed)]
    public void A_level_of_a_file_is_proven_only_by_its_own_devices(string used, DrillResult result)
    {
        DrillBench bench = new(hasDevices: false);
        DrillOpen request = DrillBench.Request();
        request.FileLevels.Add(new DrillLevel { Number = 1, IsOfFile = true, Devices = { new DrillDevice { Name = "own" } } });

        bench.Switching(request).End(Evidence.ObservedOff, device: used);
        bench.Step();
        bench.Boot();

        Assert.Equal(result, bench.Drill.Result);
        Assert.Equal(result == DrillResult.DrillPassed, bench.Proven.Length == 1);
    }

    [Fact]
    public void A_snapshot_holds_proofs_and_the_running_drill()
    {
        _bench.Rejoining().Boot();
        _bench.Switching(DrillBench.Request(level: 2));

        ClusterState copy = Driver.Copy();

        Assert.Equal(_bench.Drill, copy.Drills.Running);
        Assert.Single(copy.Drills.ProofsOf(copy.FindNode("n3")!, copy.Topology));
        Assert.Equal(_bench.State.Save(), copy.Save());
    }

    [Fact]
    public void A_drill_from_a_backup_fences_no_node()
    {
        _bench.Open();
        Driver.Refound(new RefoundingPlan { Founding = Founding.Of(1, 7), Voters = [new(1), new(2), new(3)], Who = "ann" });
        _bench.Step();

        _bench.AssertFailed(DrillPhase.DrillDraining, "restored from a backup");
        Assert.Empty(_bench.State.Operations);
    }
}
