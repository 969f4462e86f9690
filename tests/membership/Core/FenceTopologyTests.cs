using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class FenceTopologyTests
{
    [Fact]
    public void Replicated_devices_decide_where_they_name_a_target_and_the_daemons_own_where_they_do_not()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Put(StateDriver.Device("pdu-b", "n3"));
        fencing.Down(3);
        Assert.Equal(["pdu-a", "pdu-b"], Assert.Single(fencing.Driver.Orders).Devices);
        fencing.Finish(ReplicatedFencing.Off);

        fencing.Rejoin(3, 31);
        fencing.Run(1);
        fencing.Down(2);

        Assert.Equal((1, 0), (fencing.Driver.Orders[^1].Level, fencing.Driver.Orders[^1].Devices.Count));
    }

    [Fact]
    public void Levels_ascend_and_any_failure_abandons_a_level()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Put(StateDriver.Device("san", "n3"));
        fencing.Arrange(StateDriver.Level(5, "n3", "san"), StateDriver.Level(2, "n3", "pdu-a"));
        fencing.Down(3);
        Assert.Equal((2, "pdu-a"), (fencing.Last.Level, fencing.Last.Devices[0]));

        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(0.1);
        Assert.Equal((5, "san"), (fencing.Last.Level, fencing.Last.Devices[0]));
        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(1.2);

        Assert.Equal((3U, 2), (fencing.Last.Number, fencing.Last.Level));
    }

    [Fact]
    public void A_reboot_switches_on_what_was_switched_off_even_if_the_topology_has_changed_since()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Put(StateDriver.Device("pdu-b", "n3"));
        fencing.Down(3, FenceKind.Reboot);
        fencing.Put(StateDriver.Device("pdu-c", "n3"));

        fencing.Finish(ReplicatedFencing.Off);
        fencing.Run(0.1);

        Assert.Equal(AttemptAction.SwitchOn, fencing.Last.Action);
        Assert.Equal(["pdu-a", "pdu-b"], fencing.Last.Devices);
    }

    [Fact]
    public void The_longest_time_of_a_levels_devices_is_the_attempts()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig slow = StateDriver.Device("slow", "n3");
        slow.OffTimeoutMs = 90_000;
        fencing.Put(slow);
        fencing.Put(StateDriver.Device("pdu-b", "n3"));
        fencing.Down(3);
        Assert.Equal(TimeSpan.FromSeconds(90), Assert.Single(fencing.Driver.Orders).Deadline);

        fencing.Run(60);
        Assert.Equal(1U, fencing.Last.Number);
        fencing.Run(33);
        Assert.Equal("unknown", fencing.Operation.Attempts[0].Failure);
    }

    [Fact]
    public void The_first_attempt_of_an_operation_is_ordered_after_its_delay_and_no_later_one_has_any()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig device = StateDriver.Device("pdu-a", "n3");
        (device.DelayBaseMs, device.DelayMaxMs) = (500, 900);
        fencing.Put(device);
        fencing.Down(3);
        uint delay = fencing.Last.DelayMs;
        Assert.InRange(delay, 500U, 900U);
        Assert.Equal(delay, fencing.Driver.Events.Single(each => each.FenceAttemptStarted is not null).FenceAttemptStarted.DelayMs);

        fencing.Run((delay - 20) / 1000.0);
        Assert.Empty(fencing.Driver.Orders);
        fencing.Run(0.04);
        Assert.Single(fencing.Driver.Orders);
        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(1.2);

        Assert.Equal((2U, 0U), (fencing.Last.Number, fencing.Last.DelayMs));
    }

    [Fact]
    public void A_target_s_own_delay_takes_the_place_of_the_device_s_and_the_plan_says_so()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig device = StateDriver.Device("pdu-a", "n3");
        (device.DelayBaseMs, device.DelayMaxMs) = (500, 900);
        device.TargetDelays.AddRange([new TargetDelay { Target = "n2", DelayMs = 0 }, new TargetDelay { Target = "n3", DelayMs = 1500 }]);
        fencing.Put(device);
        FencePlanStep planned = new FencePlanner(fencing.State, fencing.Driver.Node.Settings, new NodeId(1)).Plan(fencing.State.FindNode("n3")!, FenceKind.Off).Steps[0];
        Assert.Equal((TimeSpan.FromSeconds(1.5), TimeSpan.FromSeconds(1.5)), (planned.DelayLeast, planned.DelayMost));

        fencing.Down(3);

        Assert.Equal(1500U, fencing.Last.DelayMs);
    }

    [Fact]
    public void What_is_over_before_its_delay_is_never_ordered()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig device = StateDriver.Device("pdu-a", "n3");
        device.DelayBaseMs = 500;
        fencing.Put(device);
        fencing.Down(3);
        fencing.Driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });

        fencing.Run(1);

        Assert.Empty(fencing.Driver.Orders);
    }

    [Theory]
    [InlineData(PathVerdict.PathSound, PathVerdict.PathSound, 1)]
    [InlineData(PathVerdict.PathUnknown, PathVerdict.PathSound, 2)]
    [InlineData(PathVerdict.PathBroken, PathVerdict.PathUnknown, 2)]
    [InlineData(PathVerdict.PathBroken, PathVerdict.PathBroken, 1)]
    public void Who_found_the_path_sound_carries_it_out(PathVerdict first, PathVerdict second, uint executor)
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Report(1, "pdu-a", first);
        fencing.Report(2, "pdu-a", second);

        fencing.Down(3);

        Assert.Equal(executor, fencing.Last.Executor.Value);
    }

    [Fact]
    public void After_a_failed_round_another_member_tries()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Report(1, "pdu-a");
        fencing.Report(2, "pdu-a");
        fencing.Down(3);
        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(1.2);

        Assert.Equal([1U, 2U], fencing.Operation.Attempts.Select(attempt => attempt.Executor.Value));
    }

    [Fact]
    public void A_target_whose_level_has_a_disabled_device_waits_for_a_human()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig device = StateDriver.Device("pdu-a", "n3");
        device.Disabled = true;
        fencing.Put(device);
        fencing.Down(3);
        fencing.Run(5);

        Assert.Empty(fencing.Operation.Attempts);
    }

    [Fact]
    public void A_device_that_lets_in_by_the_targets_own_hand_is_ordered_there()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        (san.UnfencesAtJoin, san.OnRunsOnTarget) = (true, true);
        fencing.Put(san);
        fencing.Rejoin(3, 31);
        fencing.Run(0.1);

        Assert.Equal((3U, AttemptAction.SwitchOn), (fencing.Last.Executor.Value, fencing.Last.Action));
        Assert.Equal(["san"], fencing.Last.Devices);
        Assert.Equal(NodeLifeState.Up, fencing.Driver.StateOf(3));
    }

    [Fact]
    public void Nobody_is_cut_off_while_he_may_still_be_let_in()
    {
        ReplicatedFencing fencing = new();
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        san.UnfencesAtJoin = true;
        fencing.Put(san);
        fencing.Run(0.1);
        FenceOperation unfencing = fencing.Operation;
        Assert.NotNull(unfencing.Running);
        fencing.Down(3);
        fencing.Run(1);
        Assert.Empty(fencing.Operation.Attempts);

        fencing.Run(21.5);
        Assert.Equal("superseded", unfencing.Result);
        Assert.Empty(fencing.Operation.Attempts);

        // The time of an attempt, by the slowest clock.
        fencing.Run(24);

        Assert.Equal(AttemptAction.SwitchOff, fencing.Last.Action);
    }

    [Fact]
    public void A_join_of_a_group_waits_on_its_node_until_that_is_let_in()
    {
        NodeDriver driver = new();
        driver.Run(TimeSpan.FromMilliseconds(20));
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2, 3));
        FenceDeviceConfig san = StateDriver.Device("san", "n1");
        san.UnfencesAtJoin = true;
        driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = san, Who = "ann" } });

        // This node ended and began again while nobody saw it: its daemon joins anew.
        Incarnation life = driver.Node.Incarnation;
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = life.Value } });
        driver.Commit(new Command
        {
            NodeJoin = new NodeJoin { Node = 1, Name = "n1", Nonce = 43, BootId = "boot-1", FeatureLevel = FeatureLevels.Understood },
        });
        Assert.True(driver.Node.State.FindNode("n1")!.AwaitsUnfencing);
        ulong request = driver.Node.Submit(
            new Command { GroupJoin = new GroupJoin { Group = "locks", Node = 1, Incarnation = driver.Node.Incarnation.Value, RequiredEvidence = Evidence.ObservedOff } }, driver.Now);
        driver.Run(TimeSpan.FromSeconds(1), () => driver.Hear(2, 3));
        Assert.DoesNotContain(driver.Outcomes, outcome => outcome.Request == request);

        FenceOperation unfencing = driver.Node.State.OpenUnfencing(new(1))!;
        driver.Commit(new Command { FenceAttemptEnd = new FenceAttemptEnd { Operation = unfencing.Id.Value, Attempt = unfencing.Running!.Number, Succeeded = true } });
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2, 3));

        Assert.True(driver.Outcomes.Single(outcome => outcome.Request == request).Outcome.Accepted);
    }
}
