using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What lengthens the wait for a silent node, and what ends it.</summary>
public sealed class AllowanceTests
{
    [Theory]
    [InlineData(6, ToleranceMutations.None, true)]
    [InlineData(6, ToleranceMutations.RushMaintenance, false)]
    [InlineData(0, ToleranceMutations.None, false)]
    public void With_a_tolerance_maintenance_has_no_limit(double tolerance, ToleranceMutations mutant, bool survives)
    {
        SilenceRig rig = new(tolerance: tolerance, mutations: mutant);
        rig.Maintain();
        rig.Disturb(40);
        rig.Maintain(false);
        rig.Disturb(5);

        Assert.Equal(survives, !rig.WasAnyDown);
    }

    [Fact]
    public void The_end_of_maintenance_ends_the_wait()
    {
        SilenceRig rig = Waiting(AllowanceKind.Maintenance);
        rig.Hang(10);
        rig.Maintain(false);

        Assert.InRange(rig.UntilDown(), 0, 0.1);
    }

    [Fact]
    public void An_arbiter_in_maintenance_has_only_the_tolerance()
    {
        SilenceRig rig = new();
        rig.Commit(new Command { NodeConfigure = new() { Node = rig.Target.Id.Value, Who = "ann", Arbiter = true } });
        rig.Maintain();

        Assert.InRange(rig.UntilDown(), 6, 6.3);
    }

    public static TheoryData<AllowanceKind> Waits() =>
        [AllowanceKind.Tolerance, AllowanceKind.Maintenance, AllowanceKind.Restart, AllowanceKind.RegainedQuorum];

    [Theory]
    [MemberData(nameof(Waits))]
    public void A_sign_of_death_ends_the_wait_and_is_no_evidence(AllowanceKind kind)
    {
        SilenceRig rig = Waiting(kind);
        rig.Leader.Node.State.FindNode(rig.Target.Id)!.SignOfDeath = "bmc reports it off";

        Assert.InRange(rig.UntilDown(), 0, 0.1);
        Assert.Equal(NodeLifeState.Down, rig.Record.State);
        Assert.EndsWith("bmc reports it off", rig.Record.DownReason, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Waits))]
    public void An_operators_fence_ends_the_wait(AllowanceKind kind)
    {
        SilenceRig rig = Waiting(kind);
        FenceOpen open = new() { Node = rig.Target.Id.Value, Kind = FenceKind.Off, Reason = "it hangs", Requester = "ann" };
        rig.Commit(new Command { FenceOpen = open });

        Assert.InRange(rig.UntilDown(), 0, 0.1);
    }

    [Theory]
    [MemberData(nameof(Waits))]
    public void A_confirmation_ends_the_wait_and_switches_nothing(AllowanceKind kind)
    {
        SilenceRig rig = Waiting(kind);
        rig.Commit(new Command { FenceConfirm = new() { Node = rig.Target.Id.Value, Who = "ann" } });

        Assert.InRange(rig.UntilDown(), 0, 0.1);
        Assert.Equal((NodeLifeState.Fenced, "ann"), (rig.Record.State, rig.Record.ConfirmedBy));
        Assert.DoesNotContain(rig.Events, each => each.FenceOpened is not null);
    }

    [Fact]
    public void A_confirmation_of_a_node_that_a_member_reaches_is_void()
    {
        SilenceRig rig = new();
        StallCluster.Machine leader = rig.Leader;
        rig.Cluster.IsCut = (from, to) => from == rig.Target && to == leader;
        rig.Run(1);
        rig.Commit(new Command { FenceConfirm = new() { Node = rig.Target.Id.Value, Who = "ann" } });
        rig.Run(0.2);

        Assert.InRange(rig.UntilDown(), 6, 6.4);
        Assert.Equal(NodeLifeState.Down, rig.Record.State);
    }

    [Theory]
    [MemberData(nameof(Waits))]
    public void A_new_boot_ends_any_wait_but_that_for_a_restart(AllowanceKind kind)
    {
        SilenceRig rig = Waiting(kind);
        NodeJoin join = new() { Node = rig.Target.Id.Value, Name = rig.Record.Name, Nonce = 7, BootId = "next" };
        join.FeatureLevel = FeatureLevels.Understood;
        rig.Commit(new Command { NodeJoin = join });

        Assert.Equal(kind != AllowanceKind.Restart, rig.UntilDown() < 0.1);
        Assert.Equal((NodeLifeState.Up, "next"), (rig.Record.State, rig.Record.BootId));
    }

    [Fact]
    public void A_confirmed_node_gets_no_lease_until_its_return_is_committed()
    {
        SilenceRig rig = Waiting(AllowanceKind.Tolerance);
        rig.Cluster.Drops = (_, _, _) => true;
        rig.Disturb(0, after: 0.2);
        rig.Leader.Node.State.FindNode(rig.Target.Id)!.Confirmation = new() { Node = rig.Target.Id.Value, Who = "ann" };

        rig.Run(0.8);
        Assert.True(rig.Target.Node.LeaseDeadline < rig.Cluster.Now);
        rig.Cluster.Drops = (_, _, _) => false;
        rig.Run(2);

        Assert.True(rig.Target.Node.LeaseDeadline > rig.Cluster.Now && !rig.WasAnyDown);
    }

    [Fact]
    public void An_announced_restart_is_no_near_miss()
    {
        SilenceRig rig = Waiting(AllowanceKind.Restart);
        rig.Disturb(15);

        Assert.False(rig.WasAnyDown || rig.Record.IsSuspect);
        Assert.Empty(rig.Record.NearMisses);
    }

    [Fact]
    public void A_short_restart_grace_does_not_shorten_the_tolerance()
    {
        SilenceRig rig = new();
        rig.Target.Node.PrepareRestart(TimeSpan.FromSeconds(2), rig.Cluster.Now);
        rig.Run(0.2);

        Assert.InRange(rig.UntilDown(), 6, 6.3);
    }

    private static SilenceRig Waiting(AllowanceKind kind)
    {
        SilenceRig rig = new();
        switch (kind)
        {
            case AllowanceKind.Maintenance:
                rig.Maintain();
                break;
            case AllowanceKind.Restart:
                rig.Target.Node.PrepareRestart(TimeSpan.FromSeconds(20), rig.Cluster.Now);
                rig.Run(0.2);
                break;
            case AllowanceKind.RegainedQuorum:
                rig.LoseQuorum(4);
                break;
        }

        rig.Hang(2.5);
        Assert.Equal((true, kind), (rig.Record.IsSuspect, rig.Allowance.Kind));
        return rig;
    }
}
