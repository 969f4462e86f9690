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
