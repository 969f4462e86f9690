using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>n2 and n3 have a workload, and the leader n1 has none.</summary>
public sealed class WorkloadStewardTests
{
    private readonly ReplicatedFencing _fencing = new();

    public WorkloadStewardTests()
    {
        _fencing.Put(StateDriver.Device("bmc-3", "n3"));
        foreach (NodeRecord node in _fencing.State.Nodes.Skip(1).ToArray())
        {
            WorkloadDeclare declare = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, HasWorkload = true };
            _fencing.Driver.Commit(new Command { WorkloadDeclare = declare });
        }
    }

    [Theory]
    [InlineData(ReleaseStepKind.Delayed, AttemptAction.SwitchOff)]
    [InlineData(ReleaseStepKind.Tainted, AttemptAction.SwitchOff)]
    [InlineData(ReleaseStepKind.PodsDeleted, AttemptAction.SwitchOn)]
    [InlineData(ReleaseStepKind.Skipped, AttemptAction.SwitchOn)]
    [InlineData(ReleaseStepKind.Refused, AttemptAction.SwitchOn)]
    public void The_power_on_waits_while_the_release_is_owed(ReleaseStepKind step, AttemptAction last)
    {
        Fail();
        _fencing.Driver.Commit(new Command { ReleaseReport = new() { Operation = _fencing.Operation.Id.Value, Step = step } });
        _fencing.Run(0.1);

        Assert.Equal(last, _fencing.Last.Action);
    }

    [Fact]
    public void The_wait_ends_after_a_minute_also_across_an_election()
    {
        Fail();
        _fencing.Run(30);
        _fencing.Driver.Log.Lead(_fencing.Driver.Now, term: 2);
        _fencing.Run(29);
        Assert.True(Assert.Single(DutyOf(2).Owed).IsHeldOff);

        _fencing.Run(2);

        Assert.Equal(AttemptAction.SwitchOn, _fencing.Last.Action);
        Assert.False(Assert.Single(DutyOf(2).Owed).IsHeldOff);
    }

    [Theory]
    [InlineData(Evidence.ObservedOff, true)]
    [InlineData(Evidence.SelfFenced, false)]
    public void A_release_outlasts_an_operation_that_leaves_the_machine_off(Evidence evidence, bool isHeldOff)
    {
        Fail(FenceKind.Off, evidence);

        Assert.Equal(("fenced", isHeldOff), (_fencing.Operation.Result, Assert.Single(DutyOf(2).Owed).IsHeldOff));

        // An operator may have powered it on by now.
        _fencing.Driver.WallClockMs += 21_000;
        Assert.False(Assert.Single(DutyOf(2).Owed).IsHeldOff);
    }

    [Fact]
    public void The_leader_acts_if_it_can_and_otherwise_the_first_member_that_can()
    {
        Assert.False(_fencing.Driver.Node.ReleaseDutyAt(_fencing.Driver.Now).IsMine);
        Assert.Equal((true, false), (DutyOf(2).IsMine, DutyOf(3).IsMine));
        Assert.Equal((false, true), (DutyOf(2, leader: 3).IsMine, DutyOf(3, leader: 3).IsMine));
        Assert.False(DutyOf(2, isCurrent: false).IsMine);
    }

    [Fact]
    public void Another_voter_tries_a_release_that_is_overdue()
    {
        Fail();
        MembershipOptions options = new() { Self = new(1), Nodes = [], Nonce = 1, BootId = "b1", HasWorkload = true };
        WorkloadSteward steward = new(options, _fencing.State);
        ReleaseDuty After(int seconds, bool isCurrent = true) =>
            steward.Duty(new(2), isCurrent, _fencing.Driver.Now + TimeSpan.FromSeconds(seconds), _fencing.Driver.WallClockMs);

        Assert.Empty(After(0).Owed);
        Assert.Empty(After(14).Owed);
        Assert.True(After(16) is { IsMine: false, Owed.Count: 1 });
        Assert.Empty(After(16, isCurrent: false).Owed);
    }

    [Fact]
    public void Only_the_next_daemon_removes_the_label_of_a_replacement()
    {
        _fencing.Run(0.1);
        NodeConfigure change = new() { Node = 1, Who = "ann", SetLabels = true };
        change.Labels.Add(new Label { Key = NodeLabels.Replacing, Value = "1" });
        change.Labels.Add(new Label { Key = "rack", Value = "a" });
        _fencing.Driver.Commit(new Command { NodeConfigure = change });
        _fencing.Run(0.5);
        Assert.Equal(2, _fencing.State.FindNode("n1")!.Labels.Count);

        MembershipOptions options = new() { Self = new(1), Nodes = [], Nonce = 1, BootId = "b1" };
        new WorkloadSteward(options, _fencing.State).Tick(_fencing.Driver.Node, _fencing.Driver.Now);
        _fencing.Run(0.5);

        Assert.Equal("rack", Assert.Single(_fencing.State.FindNode("n1")!.Labels).Key);
    }

    [Theory]
    [InlineData(2u, false)]
    [InlineData(3u, true)]
    public void A_leader_without_the_rights_leaves_the_duty_to_a_releaser(uint node, bool acts)
    {
        MembershipOptions options =
            new() { Self = new(node), Nodes = [], Nonce = 1, BootId = "b1", HasWorkload = true, Releasers = ["n3"] };
        WorkloadSteward steward = new(options, _fencing.State);

        Assert.Equal(acts, steward.Duty(new(2), true, _fencing.Driver.Now, _fencing.Driver.WallClockMs).IsMine);
    }

    private ReleaseDuty DutyOf(uint node, uint leader = 1, bool isCurrent = true)
    {
        MembershipOptions options = new() { Self = new(node), Nodes = [], Nonce = 1, BootId = "b1", HasWorkload = true };
        return new WorkloadSteward(options, _fencing.State)
            .Duty(new(leader), isCurrent, _fencing.Driver.Now, _fencing.Driver.WallClockMs);
    }

    private void Fail(FenceKind kind = FenceKind.Reboot, Evidence evidence = Evidence.ObservedOff)
    {
        _fencing.Down(3, kind);
        _fencing.Run(0.1);
        _fencing.Finish(ReplicatedFencing.Off with { Evidence = evidence });
    }
}
