using Cluster.Membership.Protocol;
using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>A follower's disk hangs, so it can't report the end of its expelled member, for which a lock space waits.</summary>
public sealed class HungDiskFenceTests
{
    private readonly StallCluster _cluster = new(
        configure: options => options with { Groups = options.Groups with { AckDeadline = TimeSpan.FromMinutes(10) } });

    private ClusterState State => _cluster.Leader.Node.State;

    private Machine Hung => _cluster.Followers[0];

    [Fact]
    public void Its_node_is_fenced_only_after_thirty_seconds()
    {
        HangAndExpel();

        _cluster.Run(29);
        Assert.Empty(State.Operations);
        _cluster.Run(11);

        FenceOperation operation = Assert.Single(State.OpenOperations);
        Assert.Equal((Hung.Id, FenceCause.LateHolder), (operation.Node, operation.Cause));
    }

    [Fact]
    public void A_held_fence_stays_one_operation_until_the_disk_works()
    {
        Commit(new Command { NodeConfigure = new() { Node = Hung.Id.Value, Who = "ann", Maintenance = true } });
        HangAndExpel();

        _cluster.Run(100);
        FenceOperation held = Assert.Single(State.Operations);
        Assert.Equal(HoldCause.Maintenance, Assert.Single(State.DeferredOperations).Hold);

        Hung.SyncTime = TimeSpan.Zero;
        _cluster.Run(20);
        Assert.Equal("superseded", held.Result);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_running_voter_is_switched_off_while_the_majority_needs_a_hung_disk(bool isOfLeader)
    {
        var rig = new FencingRig(size: 3, watchdogs: false);
        (Machine hung, Machine target) = (isOfLeader ? rig.Cluster.Leader : rig.Cluster.Followers[0], rig.Cluster.Followers[1]);
        hung.HangDisk();
        FenceOpen open = new() { Node = target.Id.Value, Kind = FenceKind.Reboot, Reason = "test", Requester = "ann" };
        rig.Submit(new Command { FenceOpen = open });
        rig.Run(10);

        Assert.Empty(rig.Orders);
        hung.SyncTime = TimeSpan.Zero;
        rig.RunUntil(() => rig.Orders.Count > 0);
    }

    private void HangAndExpel()
    {
        Join(_cluster.Leader);
        Join(Hung);
        Hung.HangDisk();
        GroupRecord group = State.FindGroup("locks")!;
        ulong member = group.Members.Single(each => each.Member.Node == Hung.Id).Member.Id.Value;
        Commit(new Command { GroupExpel = new() { Group = "locks", Generation = group.Generation.Value, Member = member } });
        Assert.Equal(GroupPhase.Stopped, group.Phase);
    }

    private void Join(Machine machine) => Commit(new Command
    {
        GroupJoin = new()
        {
            Group = "locks",
            Node = machine.Id.Value,
            Incarnation = machine.Node.Incarnation.Value,
            Nonce = machine.Id.Value,
            RequiredEvidence = Evidence.ConfirmedByHuman,
        },
    });

    private void Commit(Command command)
    {
        _cluster.Leader.Node.Submit(command, _cluster.Now);
        _cluster.Run(1);
    }
}
