using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Both of two nodes with the default timing and one fence level. Only a test answers for their devices.</summary>
public sealed class TurnScheduleTests
{
    private static readonly AttemptOutcome s_unreachable = new(false, Evidence.None, "unreachable", "no answer", "bmc", default);

    [Fact]
    public void The_turns_are_those_that_the_manual_gives()
    {
        ClusterState state = Pair()[1].Node.State;
        ClusterSettings settings = state.Settings.Values;
        TimeSpan length = PairTurns.LengthAgainst(state.FindNode("n2")!, [new FenceLevel(1, [])], state, settings);
        TurnSchedule schedule = new(true, PairTurns.Tolerated(settings.Timing), length, length, settings.Timing.ClockRateBound);

        Assert.Equal(
            [(true, 0, 29), (false, 32, 55), (true, 61, 84), (true, 100, 125), (false, 139, 173), (true, 193, 241)],
            schedule.Turns().Take(6).Select(turn => (turn.IsOfLower, Seconds(turn.From), Seconds(turn.To))));

        static int Seconds(TimeSpan span) => (int)Math.Round(span.TotalSeconds);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_hung_second_node_is_fenced_after_the_tolerance_and_a_hung_first_one_within_35_s(int first)
    {
        FencingRig rig = Pair(favoured: (uint)first);
        rig.Disturb(rig[2], 35, cuts: true);

        Assert.Equal(6.2, rig.FirstOrderOf(first), 0.15);
        Assert.InRange(rig.FirstOrderOf(3 - first), 31.5, 32.5);
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(7)]
    [InlineData(30)]
    public void Retries_never_overlap_and_both_go_on_trying(double failsAfter)
    {
        FencingRig rig = Pair();
        rig[2].IsCutOff = true;
        for (int reported = 0; rig.Now < 200; rig.Run(0.1))
        {
            for (; reported < rig.Orders.Count && rig.Now > rig.Orders[reported].At + failsAfter; reported++)
            {
                (StallCluster.Machine by, _, FenceOrder order) = rig.Orders[reported];
                by.Node.AttemptFinished(default, order.Attempt, s_unreachable, rig.Cluster.Now);
            }
        }

        Assert.False(rig.HaveOrdersOverlapped);
        Assert.All(rig.Cluster.Machines, machine => Assert.Contains(rig.Orders, each => each.By == machine && each.At > 100));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void The_node_with_the_services_goes_first_unless_another_is_favoured(uint favoured, int first)
    {
        FencingRig rig = Pair(favoured);
        rig.HoldService("db", node: 2);
        rig.Disturb(rig[2], 10, cuts: true);

        Assert.Same(rig[first], Assert.Single(rig.Orders).By);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void A_node_without_carrier_gives_way_unless_it_is_favoured(uint favoured, int first)
    {
        FencingRig rig = Pair(favoured);
        rig[1].Node.NoteCarrier(false);
        rig.Disturb(rig[1], 65, cuts: true);

        Assert.Same(rig[first], rig.Orders[0].By);
        Assert.Contains(rig.Orders, each => each.By == rig[1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_delay_on_the_device_of_a_node_protects_that_node(bool isOfAgent)
    {
        FencingRig rig = Pair();
        foreach ((string node, uint delayMs) in new[] { ("n1", 0U), ("n2", 15_000U) })
        {
            FenceDeviceConfig device = new() { Name = $"bmc-{node}", Agent = "ipmi", DelayBaseMs = isOfAgent ? 0 : delayMs };
            device.Parameters.Add(new DeviceParameter { Name = "delay", Value = $"{(isOfAgent ? delayMs / 1000 : 0)}" });
            device.Targets = new() { Names = { node } };
            rig.Submit(new Command { DeviceConfigure = new() { Device = device, Who = "ann" } });
        }

        rig.HoldService("db", node: 1);
        rig.Disturb(rig[2], 40, cuts: true);

        Assert.Equal(2, rig[1].Node.State.Topology.Devices.Count);
        Assert.Same(rig[2], rig.Orders[0].By);
        Assert.False(rig.HaveOrdersOverlapped);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_first_node_wins_whichever_direction_is_cut(int deaf)
    {
        FencingRig rig = Pair();
        rig.Cluster.IsCut = (_, to) => to == rig[deaf];
        rig.Run(10);

        Assert.Same(rig[1], Assert.Single(rig.Orders).By);
    }

    [Fact]
    public void Wherever_the_link_fails_in_a_change_of_the_first_node_the_orders_stay_apart_and_both_get_a_turn()
    {
        for (int steps = 0; steps < 30; steps++)
        {
            FencingRig rig = Pair();
            rig.HoldService("db", node: 2, waits: 0.01 * steps);
            rig.Disturb(rig[2], 65, cuts: true);

            Assert.Equal((steps, false, 2), (steps, rig.HaveOrdersOverlapped, rig.Orders.DistinctBy(each => each.By).Count()));
        }
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(ToleranceMutations.None)]
    [InlineData(ToleranceMutations.ForgetOrderAtRestart)]
    public void An_order_binds_the_next_daemon_too(ToleranceMutations mutant)
    {
        FencingRig rig = Pair(mutant: mutant);
        rig[1].Node.NoteCarrier(false);
        rig.Disturb(rig[1], 33, cuts: true);
        rig[2].Crash(rig.Cluster.Now);
        rig.Run(3);
        rig[1].Node.NoteCarrier(true);
        rig.Disturb(rig[1], 40, cuts: true);

        Assert.Equal(mutant != ToleranceMutations.None, rig.HaveOrdersOverlapped);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(ToleranceMutations.None)]
    [InlineData(ToleranceMutations.RecallAcceptedOrder)]
    public void An_order_that_has_reached_its_device_runs_to_its_end_though_the_link_heals(ToleranceMutations mutant)
    {
        FencingRig rig = Pair(mutant: mutant);
        ClusterNode survivor = rig[1].Node;
        rig.Disturb(rig[2], 6.5, cuts: true);
        FenceOrder order = Assert.Single(rig.Orders).Order;
        Assert.True(survivor.OrderReachedDevices(order, rig.Cluster.Now));
        rig.Run(12);
        Assert.Equal(mutant != ToleranceMutations.None, survivor.IsQuorate(rig.Cluster.Now));

        rig[2].IsRunning = false;
        rig.Run(0.1);
        survivor.AttemptFinished(default, order.Attempt, TwoNodeTests.Off, rig.Cluster.Now);
        rig.Run(2);

        Assert.Equal(mutant == ToleranceMutations.None, survivor.IsQuorate(rig.Cluster.Now));
        Assert.Single(rig.Orders, each => each.Order.Action == AttemptAction.SwitchOff);
    }

    [Theory]
    [InlineData(18, 0, true)]
    [InlineData(19.5, 0, false)]
    [InlineData(13, 7, false)]
    public void An_order_goes_out_only_while_half_the_deadline_is_left_of_the_turn(double at, double lead, bool goesOut)
    {
        FencingRig rig = Pair();
        rig.Disturb(rig[2], at);

        Assert.Equal(goesOut, rig[1].Node.OrderReachedDevices(rig.Orders[0].Order, rig.Cluster.Now, TimeSpan.FromSeconds(lead)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_contact_of_any_length_between_two_cuts_leaves_the_first_node_its_turn(int first)
    {
        for (double contact = 0.01; contact < 0.4; contact *= 1.5)
        {
            FencingRig rig = Pair(favoured: (uint)first);
            rig.Disturb(rig[2], 4.5, cuts: true);
            rig.Run(contact);
            rig.Disturb(rig[2], 8, cuts: true);

            Assert.True(rig.Orders is [var only] && only.By == rig[first], $"after a contact of {contact} s");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Its_own_pause_before_a_brief_contact_does_not_shorten_the_tolerance_of_its_peer(int first)
    {
        for (double contact = 0.01; contact < 0.4; contact *= 1.5)
        {
            FencingRig rig = Pair(favoured: (uint)first);
            rig.Disturb(rig[first], 4.5);
            rig.Run(contact);
            rig.Disturb(rig[3 - first], 4.8);
            rig.Run(5);

            Assert.Empty(rig.Orders);
        }
    }

    [Fact]
    public void Without_a_carrier_on_both_the_first_node_stays_first()
    {
        FencingRig rig = Pair();
        rig[1].Node.NoteCarrier(false);
        rig[2].Node.NoteCarrier(false);
        rig.Disturb(rig[1], 65, cuts: true);

        Assert.Same(rig[1], Assert.Single(rig.Orders).By);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_short_cut_during_a_maintenance_ends_when_the_link_heals(int node)
    {
        FencingRig rig = Pair();
        rig.Submit(new Command { NodeConfigure = new() { Node = (uint)node, Maintenance = true, Who = "ann" } });
        rig.Run(3);
        rig.Disturb(rig[node], 1.5, cuts: true);
        rig.Run(1.5);

        Assert.All(rig.Cluster.Machines, machine => Assert.True(machine.Node.LeaseDeadline > rig.Cluster.Now));
    }

    [Fact]
    public void A_peer_that_hangs_in_its_restart_is_fenced_after_its_grace()
    {
        FencingRig rig = Pair();
        rig[2].Node.PrepareRestart(TimeSpan.FromSeconds(15), rig.Cluster.Now);
        rig.Run(1);
        rig.Disturb(rig[2], 20);

        Assert.Equal(16.8, rig.FirstOrderOf(1), 0.2);
    }

    [Fact]
    public void A_requested_fence_through_a_fabric_device_gets_its_turn()
    {
        FencingRig rig = Pair();
        FenceDeviceConfig device = new() { Name = "disk", Agent = "exec", UnfencesAtJoin = true, OffTimeoutMs = 60_000 };
        device.Targets = new() { Names = { "n2" } };
        rig.Submit(new Command { DeviceConfigure = new() { Device = device, Who = "ann" } });
        rig.Run(1);
        rig.Orders.ForEach(each => each.By.Node.AttemptFinished(
            each.Order.Operation, each.Order.Attempt, TwoNodeTests.Off with { Evidence = Evidence.None }, rig.Cluster.Now));
        rig.Run(1);
        FenceOpen open = new() { Node = 2, Kind = FenceKind.Off, Reason = "test", Requester = "ann" };
        rig.Submit(new Command { FenceOpen = open });
        rig.Run(5);

        Assert.Contains(rig.Orders, each => each.Order is { Action: AttemptAction.SwitchOff, Devices: ["disk"] });
    }

    [Fact]
    public void A_peer_that_still_answers_after_its_device_reported_it_off_is_not_left_behind()
    {
        FencingRig rig = Pair();
        rig.Disturb(rig[2], 6.5, cuts: true);
        rig[1].Node.OrderReachedDevices(rig.Orders[0].Order, rig.Cluster.Now);
        rig.Run(3);
        rig[1].Node.AttemptFinished(default, rig.Orders[0].Order.Attempt, TwoNodeTests.Off, rig.Cluster.Now);
        rig.Run(3);

        Assert.Empty(rig[1].Node.State.Operations);
        Assert.All(rig.Cluster.Machines, machine => Assert.True(machine.Node.LeaseDeadline > rig.Cluster.Now));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_requested_fence_is_ordered_once_and_what_it_observes_lets_the_peer_continue(int target)
    {
        FencingRig rig = Pair();
        ClusterNode survivor = rig[3 - target].Node;
        FenceOpen open = new() { Node = (uint)target, Incarnation = rig[target].Node.Incarnation.Value, Requester = "ann" };
        (open.Kind, open.Reason) = (FenceKind.Off, "test");
        rig.Submit(new Command { FenceOpen = open });
        rig.RunUntil(() => rig.Orders.Count > 0);
        FenceOrder order = rig.Orders[0].Order;
        Assert.InRange(rig.Now, 0, 3);

        // The device needs a while to see the machine off, and the quorum is gone by then.
        rig[target].IsRunning = false;
        rig.Run(8);
        survivor.AttemptFinished(order.Operation, order.Attempt, TwoNodeTests.Off, rig.Cluster.Now);
        rig.Run(2);

        Assert.Single(rig.Orders);
        Assert.True(survivor.IsQuorate(rig.Cluster.Now));
        Assert.Equal(Evidence.ObservedOff, Assert.Single(Assert.Single(survivor.State.Operations).Attempts).Evidence);
    }

    [Fact]
    public void Failed_attempts_show_until_the_ledger_names_them()
    {
        FencingRig rig = Pair();
        ClusterNode survivor = rig[1].Node;
        rig[2].IsRunning = false;
        rig.RunUntil(() => rig.Orders.Count == 1);
        survivor.AttemptFinished(default, rig.Orders[0].Order.Attempt, s_unreachable, rig.Cluster.Now);
        rig.RunUntil(() => rig.Orders.Count == 2);

        Assert.Contains("with bmc failed: no answer", survivor.StandoffState(rig.Cluster.Now), StringComparison.Ordinal);
        Assert.Equal([s_unreachable, null], survivor.UnrecordedAttempts.Select(attempt => attempt.Outcome));

        survivor.AttemptFinished(default, rig.Orders[1].Order.Attempt, TwoNodeTests.Off, rig.Cluster.Now);
        rig.Run(2);

        Assert.Empty(survivor.UnrecordedAttempts);
        string detail = survivor.State.Operations.Single().Attempts[0].Detail;
        Assert.EndsWith("An earlier attempt with bmc failed: no answer", detail, StringComparison.Ordinal);
    }

    private static FencingRig Pair(uint favoured = 0, ToleranceMutations mutant = default) =>
        new(favoured: favoured, mutations: mutant, delay: 10, fenceLevels: 1);
}
