using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A silent daemon whose kubelet answers is no failed machine.</summary>
public sealed class KubeletTests
{
    [Theory]
    [InlineData(6, 3)]
    [InlineData(0, 3)]
    [InlineData(6, 2)]
    [InlineData(0, 2)]
    public void A_daemon_that_returns_keeps_its_incarnation_though_most_probes_are_lost(double tolerance, int size)
    {
        KubeletRig rig = new(tolerance, size) { Answers = number => number % 3 == 0 };
        rig.Run(2);
        Assert.Equal(0, rig.Asked);

        rig.StopDaemon(40);
        Assert.Equal(size > 2, rig.Nodes.Record.IsSuspect);
        rig.Nodes.Target.IsRunning = true;
        rig.Run(3);

        Assert.False(rig.Nodes.WasAnyDown || rig.Nodes.Record.IsSuspect);
    }

    [Theory]
    [InlineData(6, 0, 6.4)]
    [InlineData(6, 20, 6.2)]
    [InlineData(6, 310, 6.2)]
    [InlineData(0, 0, 0.95)]
    [InlineData(0, 20, 0.95)]
    public void A_machine_that_hangs_is_fenced_as_soon_as_any_other(double tolerance, double absence, double bound)
    {
        KubeletRig rig = new(tolerance);
        rig.StopDaemon(absence);
        rig.Answers = _ => false;

        Assert.InRange(rig.UntilFenced(), 0.7 * bound, bound);
    }

    [Theory]
    [InlineData(true, 5, 6.2)]
    [InlineData(false, 57, 59)]
    public void A_restart_grace_ends_early_only_if_the_kubelet_has_answered_before(bool hasAnswered, double min, double max)
    {
        KubeletRig rig = new() { Answers = _ => hasAnswered };
        NodeRecord node = rig.Nodes.Record;
        NodeRestart restart = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, GraceMs = 60_000 };
        rig.StopDaemon(0);
        rig.Nodes.Commit(new Command { NodeRestart = restart });
        rig.StopDaemon(2);
        rig.Answers = _ => false;

        Assert.InRange(rig.UntilFenced(), min, max);
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, null)]
    public void A_member_corrects_its_kubelet_and_its_workload_independently(bool hasWorkload, string? kubelet)
    {
        KubeletRig rig = new();
        NodeRecord node = rig.Nodes.Record;
        string own = $"192.0.2.{node.Id.Value}:10250";
        ulong before = rig.Nodes.State.AppliedIndex.Value;
        WorkloadDeclare outdated = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value };
        (outdated.HasWorkload, outdated.Kubelet) = (hasWorkload, kubelet ?? own);
        rig.Nodes.Commit(new Command { WorkloadDeclare = outdated });
        rig.Run(1);

        Assert.Equal((false, own, before + 2), (node.HasWorkload, node.Kubelet, rig.Nodes.State.AppliedIndex.Value));
    }

    [Fact]
    public void Each_restart_of_the_kubelet_may_take_a_minute()
    {
        KubeletRig rig = new() { Refuses = true };
        rig.StopDaemon(55);
        rig.Refuses = false;
        rig.StopDaemon(2);
        rig.Refuses = true;

        Assert.InRange(rig.UntilFenced(), 60, 67);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_hold_outlasts_the_leader_and_yields_to_an_operator(bool overrides)
    {
        KubeletRig rig = new();
        rig.StopDaemonUntilHeld();
        rig.Nodes.StallLeader(10, after: 3);
        rig.StopDaemon(10);
        Assert.DoesNotContain(rig.Nodes.Events, each => each.FenceReleased is not null);

        FenceOverride wish = new() { Operation = rig.Operation.Id.Value, Who = "ann", Reason = "gone" };
        FenceOpen open = new() { Node = rig.Operation.Node.Value, Kind = rig.Operation.Kind, Requester = "ann", Reason = "gone" };
        rig.Nodes.Commit(overrides ? new Command { FenceOverride = wish } : new Command { FenceOpen = open });

        Assert.InRange(rig.UntilFenced(), 0, 0.2);
    }

    [Theory]
    [InlineData(true, 60)]
    [InlineData(false, 6)]
    public void A_drained_worker_gets_time_to_shut_down_only_if_its_kubelet_was_stopped(bool refuses, double wait)
    {
        KubeletRig rig = new() { Refuses = refuses };
        rig.StopDaemon(30);
        rig.Nodes.Commit(new Command { NodeConfigure = new() { Node = rig.Nodes.Target.Id.Value, Who = "a", Draining = true } });
        rig.StopDaemon(120);
        rig.Answers = _ => false;

        Assert.InRange(rig.UntilFenced(), wait - 1, wait + 0.2);
    }

    [Fact]
    public void A_worker_whose_daemon_and_kubelet_were_stopped_in_order_gets_time_to_shut_down()
    {
        KubeletRig rig = new() { Refuses = true };
        NodeRecord node = rig.Nodes.Record;
        NodeRestart restart = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, GraceMs = 60_000 };
        rig.Nodes.Target.IsRunning = false;
        rig.Nodes.Commit(new Command { NodeRestart = restart });
        rig.StopDaemon(5);
        rig.Answers = _ => false;

        Assert.InRange(rig.UntilFenced(), 58, 62);
    }

    [Fact]
    public void A_kubelet_behind_a_firewall_answers_through_its_Lease_which_is_read_only_in_a_silence()
    {
        KubeletRig rig = new() { Answers = _ => false };
        NodeId[] target = [rig.Nodes.Target.Id];
        int Readers(NodeId[] renewed) =>
            rig.Nodes.Cluster.Machines.Sum(each => each.Node.NoteFilteredKubelets(target, renewed, rig.Nodes.Cluster.Now).Count);

        Assert.Equal(0, Readers([]));
        for (int round = 0; round < 3; round++)
        {
            rig.StopDaemon(20);
            Assert.Equal(1, Readers(target));
        }

        Assert.InRange(rig.UntilFenced(), 24, 27);
    }

    [Fact]
    public void A_worker_may_refuse_for_as_long_as_it_is_cordoned()
    {
        KubeletRig rig = new() { Refuses = true };
        rig.Nodes.Leader.Node.NoteCordoned([rig.Nodes.Target.Id]);
        rig.StopDaemon(150);
        rig.Nodes.Leader.Node.NoteCordoned([]);

        Assert.InRange(rig.UntilFenced(), 59, 61);
    }

    [Fact]
    public void A_leader_that_never_saw_the_Node_goes_by_the_label()
    {
        KubeletRig rig = new() { Refuses = true };
        rig.Label(NodeLabels.Cordoned);
        rig.StopDaemonUntilHeld();
        rig.Nodes.StallLeader(10, after: 3);
        rig.StopDaemon(150);
        rig.Label("other");

        Assert.InRange(rig.UntilFenced(), 59, 61);
    }

    [Fact]
    public void Every_member_shows_the_wait_and_a_confirmation_ends_it()
    {
        KubeletRig rig = new();
        rig.StopDaemon(10);
        Assert.All(
            rig.Nodes.Cluster.Machines.Where(each => each.IsRunning),
            each => Assert.Equal(TimeSpan.FromMinutes(5), each.Node.AllowanceOf(rig.Nodes.Record).Length));
        rig.Nodes.Commit(new Command { FenceConfirm = new() { Node = rig.Nodes.Target.Id.Value, Who = "ann" } });

        Assert.Equal(NodeLifeState.Fenced, rig.Nodes.Record.State);
    }

    [Fact]
    public void A_daemon_that_returns_after_the_limit_joins_without_a_fence()
    {
        KubeletRig rig = new();
        rig.StopDaemonUntilHeld();
        rig.Nodes.Target.IsRunning = true;
        rig.Run(5);

        Assert.Equal(NodeLifeState.Up, rig.Nodes.Record.State);
        Assert.Empty(rig.Nodes.State.OpenOperations);
        Assert.Empty(rig.OrderedAt);
    }

    [Fact]
    public void A_new_boot_that_must_wait_for_a_fence_gets_it()
    {
        KubeletRig rig = new();
        NodeRecord node = rig.Nodes.Record;
        GroupJoin member = new()
        {
            Group = "locks",
            Node = node.Id.Value,
            Incarnation = node.Incarnation.Value,
            RequiredEvidence = Evidence.ObservedOff,
        };
        rig.Nodes.Commit(new Command { GroupJoin = member });
        rig.StopDaemon(32);
        Assert.Equal(HoldCause.Kubelet, rig.Operation.Hold);

        NodeJoin join = new() { Node = node.Id.Value, Name = node.Name, BootId = "next", FeatureLevel = node.FeatureLevel };
        rig.Nodes.Commit(new Command { NodeJoin = join });

        Assert.InRange(rig.UntilFenced(), 0, 0.2);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(0)]
    public void Two_nodes_that_lose_both_kubelets_at_once_still_take_turns(double tolerance)
    {
        KubeletRig rig = new(tolerance, size: 2);
        TimeSpan deadline = rig.Nodes.State.Settings.Values.Fencing.AttemptDeadline;
        rig.Nodes.Target.IsCutOff = true;
        rig.Run(30);
        Assert.Empty(rig.OrderedAt);

        rig.Answers = _ => false;
        rig.Run(80);

        Assert.InRange(rig.OrderedAt[1] - rig.OrderedAt[0], deadline, 3 * deadline);
    }
}
