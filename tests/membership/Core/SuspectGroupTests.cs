using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>L5 for groups. Node 1 leads, nodes 2 and 3 have a member each, and node 3 falls silent.</summary>
public sealed class SuspectGroupTests
{
    private NodeDriver _driver = null!;
    private string _lockSpace = "";

    private GroupRecord Group => _driver.Node.State.FindGroup("locks")!;

    private bool IsPenalized => _driver.Proposed.Exists(each => each.FenceOpen is not null || each.GroupExpel is not null);

    [Theory]
    [InlineData(false, ToleranceMutations.None)]
    [InlineData(true, ToleranceMutations.None)]
    [InlineData(false, ToleranceMutations.CountWhileSuspect)]
    [InlineData(true, ToleranceMutations.CountWhileSuspect)]
    public void A_member_is_neither_late_nor_blamed_while_its_node_is_waited_for(bool isBlamed, ToleranceMutations mutant)
    {
        Begin(mutant);
        Acknowledge(2);
        Report(2, new() { Unreachable = { isBlamed ? [MemberOn(3)] : Array.Empty<ulong>() } });

        Run(20, 2);
        _driver.Commit(new Command { NodeConfigure = new() { Node = 3, Who = "ann", Maintenance = true } });
        Run(120, 2);
        Run(0.1, 2, 3);
        _driver.Commit(new Command { NodeConfigure = new() { Node = 3, Who = "ann", Maintenance = false } });
        Run(10, 2, 3);

        Assert.Equal(mutant != ToleranceMutations.None, IsPenalized);
    }

    [Fact]
    public void A_hung_member_has_the_tolerance_and_pauses_of_another_node_only_add_their_length()
    {
        Begin();
        Report(2, new() { Hung = true });

        Run(20, 2, 3);
        Run(10, 2);
        Run(10, 2, 3);
        Assert.False(IsPenalized);
        Run(3, 2, 3);

        Assert.Equal(new NodeId(2), Assert.Single(_driver.Node.State.OpenOperations).Node);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_join_or_a_leave_starts_no_recovery_before_the_suspect_node_returns(bool joins)
    {
        Generation before = Suspect();

        _driver.Commit(joins ? Join(1) : new Command { GroupLeave = new() { Group = "locks", Member = MemberOn(2) } });

        Assert.Equal((GroupPhase.Stopped, before), (Group.Phase, Group.Generation));
        Assert.Equal([new GroupWait(GroupWaitKinds.Suspect, "n3")], _driver.Node.WaitsOf(Group, _driver.Now));
        Run(0.1, 2, 3);
        Assert.Equal((GroupPhase.Starting, before.Next), (Group.Phase, Group.Generation));
    }

    [Fact]
    public void A_deferred_generation_waits_for_the_fencing_of_a_node_that_does_not_return()
    {
        Generation before = Suspect();
        _driver.Commit(Join(1));

        Run(35, 2);
        Assert.Equal(GroupWaitKinds.Fencing, Assert.Single(_driver.Node.WaitsOf(Group, _driver.Now)).Kind);
        _driver.Commit(new Command { FenceConfirm = new() { Node = 3, Incarnation = IncarnationOf(3), Who = "ann" } });

        Assert.Equal((GroupPhase.Starting, before.Next), (Group.Phase, Group.Generation));
    }

    [Fact]
    public void A_mount_does_not_stop_the_other_kernels_before_the_suspect_node_returns()
    {
        _lockSpace = "locks";
        Suspect();

        _driver.Node.Submit(Join(1), _driver.Now);
        Run(5, 2);
        Assert.Equal((GroupPhase.Ready, 2), (Group.Phase, Group.Members.Count));
        Run(0.1, 2, 3);

        Assert.Equal((GroupPhase.Starting, 3), (Group.Phase, Group.Members.Count));
    }

    [Fact]
    public void A_node_that_only_others_reach_is_waited_for_once_and_then_its_member_is_late()
    {
        Generation before = Suspect();
        _driver.Commit(Join(1));

        RunReachedByOthers(29);
        Assert.Equal(before, Group.Generation);
        RunReachedByOthers(2);
        Assert.Equal(before.Next, Group.Generation);
        Acknowledge(1);
        Acknowledge(2);
        RunReachedByOthers(35);

        Assert.Single(_driver.Proposed, each => each.NodeSuspect is not null);
        Assert.Contains(_driver.Proposed, each => each.FenceOpen?.Node == 3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_only_others_reached_is_suspect_again_after_a_silence_or_a_new_cut(bool isCutAgain)
    {
        Suspect();
        RunReachedByOthers(31);
        Assert.Empty(_driver.Node.WaitsOf(Group, _driver.Now));

        if (isCutAgain)
        {
            Run(0.1, 2, 3);
            RunReachedByOthers(2);
        }
        else
        {
            Run(2, 2);
        }

        Assert.Equal([new GroupWait(GroupWaitKinds.Suspect, "n3")], _driver.Node.WaitsOf(Group, _driver.Now));
    }

    [Theory]
    [InlineData("s", 1)]
    [InlineData("", 2)]
    public void In_maintenance_a_member_with_a_summary_is_set_aside_after_the_tolerance(string summary, int membersLeft)
    {
        Begin();
        Report(2, new() { TakesInterim = true });
        Report(3, new() { TakesInterim = true });
        _driver.Commit(new Command { NodeConfigure = new() { Node = 3, Who = "ann", Maintenance = true } });
        _driver.Commit(new Command { GroupSummarize = new() { Group = "locks", Member = MemberOn(3), Summary = summary } });

        Run(30, 2);
        Assert.Equal(2, Group.Members.Count);
        Run(4, 2);

        Assert.Equal(membersLeft, Group.Members.Count);
        Assert.False(IsPenalized);
    }

    private void RunReachedByOthers(double seconds) => _driver.Run(TimeSpan.FromSeconds(seconds), () =>
    {
        _driver.Hear(2);
        _driver.Receive(new ProbeAnswer(new NodeId(2), new NodeId(1), new NodeId(3), 1, new Incarnation(IncarnationOf(3))));
    });

    private Generation Suspect()
    {
        Begin();
        Acknowledge(2);
        Acknowledge(3);
        Run(2, 2);
        Assert.Equal(GroupPhase.Ready, Group.Phase);
        Assert.Equal(["suspect node n3 to return or to be declared down"], _driver.Node.WaitsFor(Group, _driver.Now));
        return Group.Generation;
    }

    private void Begin(ToleranceMutations mutant = ToleranceMutations.None)
    {
        _driver = new(new() { StartupGrace = TimeSpan.Zero, Tolerance = TimeSpan.FromSeconds(30) }, mutations: mutant);
        _driver.Join(2);
        _driver.Join(3);
        Run(0.3, 2, 3);
        _driver.Commit(Join(2));
        _driver.Commit(Join(3));
    }

    private Command Join(uint node) => new()
    {
        GroupJoin = new GroupJoin
        {
            Group = "locks",
            Node = node,
            Incarnation = IncarnationOf(node),
            Nonce = node,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            AckDeadlineMs = 10_000,
            LateMember = LateMember.Fence,
            KernelLockSpace = _lockSpace,
            Reports = true,
        },
    };

    private void Report(uint node, GroupReport report)
    {
        (report.Group, report.Member, report.Reports) = ("locks", MemberOn(node), true);
        _driver.Commit(new Command { GroupReport = report });
    }

    private void Acknowledge(uint node) => _driver.Commit(
        new Command { GroupAck = new() { Group = "locks", Generation = Group.Generation.Value, Member = MemberOn(node) } });

    private ulong MemberOn(uint node) => Group.Members.Single(each => each.Member.Node.Value == node).Member.Id.Value;

    private ulong IncarnationOf(uint node) => _driver.Node.State.FindNode(new NodeId(node))!.Incarnation.Value;

    private void Run(double seconds, params uint[] heard) =>
        _driver.Run(TimeSpan.FromSeconds(seconds), () => _driver.Hear(heard));
}
