using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>One of two nodes is in maintenance, and is not drained. At most one of them continues alone.</summary>
public sealed class TwoNodeMaintenanceTests
{
    private static readonly DeviceKey s_device = new("pdu", IsOfFile: true, 0xA1);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_power_loss_of_the_worker_fails_over(int node)
    {
        FencingRig rig = Maintain(node);

        LosePower(rig, 3 - node);

        Assert.True(IsAlone(rig, node));
        Assert.Equal(NodeLifeState.Fenced, rig[node].Node.State.FindNode(rig[3 - node].Id)!.State);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.TakeOverLate)]
    public void Never_do_both_continue_whenever_the_power_fails_in_a_cut(RestartMutations mutant)
    {
        HashSet<(bool Worker, bool Peer)> seen = [];
        for (double seconds = 3; seconds < 8; seconds += 0.5)
        {
            FencingRig rig = Maintain(2, mutant);
            rig.Disturb(rig[2], seconds, cuts: true);
            rig[2].IsCutOff = true;
            LosePower(rig, 1);
            seen.Add((IsAlone(rig, 1), IsAlone(rig, 2)));
        }

        Assert.Contains((false, true), seen);
        Assert.Equal(mutant == RestartMutations.None, !seen.Contains((true, true)));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.PointFromMaintenance)]
    public void A_node_that_may_be_left_behind_leaves_no_restart_point(RestartMutations mutant)
    {
        FencingRig rig = Maintain(2, mutant);
        rig[2].Node.PrepareRestart(TimeSpan.FromSeconds(15), rig.Cluster.Now);
        rig.Run(1);

        Assert.Equal(mutant == RestartMutations.None, rig[2].Node.RestartPointAt(rig.Cluster.Now) is null);
    }

    [Fact]
    public void A_confirmation_does_not_replace_a_reading_in_time()
    {
        FencingRig rig = Maintain(2);
        rig.Disturb(rig[2], 10, cuts: true);

        string? refusal = rig[2].Node.ConfirmPeer(rig[1].Id, Incarnation.None, "ann", "", rig.Cluster.Now);

        Assert.Contains("may have continued alone", refusal, StringComparison.Ordinal);
        Assert.Null(rig[2].Node.ConfirmablePeer(rig.Cluster.Now));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Heartbeats_of_a_worker_that_is_alone_give_its_peer_no_right(bool endsMaintenance)
    {
        FencingRig rig = Maintain(2);
        if (endsMaintenance)
        {
            // The peer stores the entry, but only the worker commits it.
            rig.Cluster.IsCut = (from, _) => from == rig[2];
            Configure(rig, 2, isMaintained: false);
            rig.Run(0.1);
        }

        rig.Disturb(rig[2], 10, cuts: true);
        (rig.Cluster.IsCut, rig.Cluster.Drops) = ((_, _) => false, (_, _, bytes) => bytes > 0);
        rig.Run(2);
        LosePower(rig, 1);

        Assert.Equal((true, false), (IsAlone(rig, 1), IsAlone(rig, 2)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_node_fences_a_peer_that_is_alone_wherever_the_link_fails_in_a_change(bool begins)
    {
        for (int steps = 0; steps < 16; steps++)
        {
            FencingRig rig = begins ? new FencingRig() : Maintain(2);
            int worker = (int)rig.Cluster.Leader.Id.Value;
            Configure(rig, 3 - worker, begins);
            rig.Run(0.01 * steps);
            rig.Disturb(rig[worker], 12, cuts: true);

            Assert.False(IsAlone(rig, worker) && rig.Orders.Exists(each => each.By != rig[worker]), $"after {steps} steps");
        }
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(4, 1)]
    [InlineData(4, 2)]
    public void The_worker_continues_although_its_daemon_crashes_in_the_wait(int silence, int crashes)
    {
        FencingRig rig = Maintain(2);
        rig.Disturb(rig[2], silence, cuts: true);
        for (int crash = 0; crash < crashes; crash++)
        {
            rig[1].Crash(rig.Cluster.Now);
            rig.Disturb(rig[2], 5, cuts: true);
            Assert.False(IsAlone(rig, 1));
        }

        rig.Disturb(rig[2], 15, cuts: true);

        Assert.True(rig[1].Node.LeaseDeadline > rig.Cluster.Now);
        Assert.Null(rig[2].Point);
        Assert.Empty(rig.Orders);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.PointBeforeCommit)]
    public void No_stored_right_outlives_the_maintenance_wherever_the_worker_crashes(RestartMutations mutant)
    {
        HashSet<(bool IsAlone, bool IsFenced)> seen = [];
        for (int steps = 0; steps <= 16; steps += steps < 4 ? 1 : 4)
        {
            FencingRig rig = Maintain(2, mutant);
            Configure(rig, 2, isMaintained: false);
            rig.Run(0.01 * steps);
            rig[1].Crash(rig.Cluster.Now);
            rig.Disturb(rig[2], 60, cuts: true);
            seen.Add((IsAlone(rig, 1), rig.Orders.Exists(each => each.By == rig[2])));
        }

        Assert.Contains((true, false), seen);
        Assert.Equal(mutant == RestartMutations.None, !seen.Contains((true, true)));
    }

    private static bool IsAlone(FencingRig rig, int node) => rig[node].Node.State.Voters.SequenceEqual([rig[node].Id]);

    private static void Configure(FencingRig rig, int node, bool isMaintained) =>
        rig.Submit(new Command { NodeConfigure = new() { Node = (uint)node, Maintenance = isMaintained, Who = "ann" } });

    private static FencingRig Maintain(int node, RestartMutations mutant = default)
    {
        var rig = new FencingRig(work: mutant);
        rig[node].Node.DeviceSeenOn(rig[node].Node.BeginReading(s_device, $"n{3 - node}")!, rig.Cluster.Now);
        Configure(rig, node, isMaintained: true);
        rig.Run(10);
        return rig;
    }

    /// <summary>From now on, the device reports the node as off to each question and order.</summary>
    private static void LosePower(FencingRig rig, int node)
    {
        ClusterNode other = rig[3 - node].Node;
        AttemptOutcome off = new(true, Evidence.ObservedOff, "", "off", s_device.Name, TimeSpan.Zero);
        rig[node].IsRunning = false;
        for (int step = 0; step < 50; step++)
        {
            rig.Questions.ForEach(each => other.PowerAnswered(each.Id, [new(s_device, DeviceReading.Off)], rig.Cluster.Now));
            foreach (FenceOrder order in rig.Orders.Select(each => each.Order).Where(each => each.Operation == default))
            {
                other.AttemptFinished(order.Operation, order.Attempt, off, rig.Cluster.Now);
            }

            rig.Questions.Clear();
            rig.Orders.Clear();
            rig.Run(0.1);
        }
    }
}
