using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A hung disk stops the commits of two nodes.</summary>
public sealed class TwoNodeDiskTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_node_whose_disk_keeps_hanging_is_fenced(int node)
    {
        var rig = new FencingRig();
        rig[node].HangDisk();
        rig.Cluster.Submit(rig.Cluster.Leader);
        rig.Run(50);

        Assert.InRange(rig.FirstOrderOf(3 - node), 40, 50);
        Assert.DoesNotContain(rig.Orders, each => each.By == rig[node]);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.NeverRetreat)]
    public void The_fence_needs_the_silence_of_that_node(RestartMutations mutant)
    {
        var rig = new FencingRig(work: mutant);
        rig[2].HangDisk();
        rig.Cluster.Submit(rig.Cluster.Leader);
        rig.Run(50);

        Assert.Equal(mutant == RestartMutations.None, rig.Orders.Count > 0);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.RetreatInVain)]
    public void Both_keep_their_leases_if_a_kubelet_would_hold_the_fence(RestartMutations mutant)
    {
        var rig = new FencingRig(work: mutant, kubelet: "192.0.2.1:10250");
        rig[2].HangDisk();
        rig.Cluster.Submit(rig.Cluster.Leader);
        rig.Run(60);

        Assert.Equal(mutant == RestartMutations.None, rig.Cluster.WithoutLease.Count == 0);
    }

    [Fact]
    public void Both_keep_their_leases_while_both_disks_hang()
    {
        var rig = new FencingRig();
        rig[1].HangDisk();
        rig[2].HangDisk();
        rig.Cluster.Submit(rig.Cluster.Leader);
        rig.Run(60);

        Assert.Empty(rig.Cluster.WithoutLease);
    }

    [Fact]
    public void A_node_gets_its_vote_back_only_when_its_disk_works()
    {
        (FencingRig rig, StallCluster.Machine away) = WithoutVote();
        away.HangDisk();
        SetAside(rig, away, false);
        rig.Run(20);

        Assert.True(rig.Cluster.Commits(rig.Cluster.Leader));
        away.SyncTime = TimeSpan.Zero;
        rig.RunUntil(() => rig.Cluster.Leader.Node.State.Configuration.IsVoter(away.Id));
    }

    [Fact]
    public void A_node_whose_disk_hangs_in_the_middle_of_its_promotion_is_fenced()
    {
        (FencingRig rig, StallCluster.Machine away) = WithoutVote();
        SetAside(rig, away, false);
        rig.RunUntil(() => rig.Cluster.Leader.Node.Log.Configuration.IsJoint);
        away.HangDisk();
        rig.Run(60);

        Assert.Equal([$"n{away.Id.Value}"], rig.Orders.Select(each => each.Order.Target).Distinct());
    }

    private static (FencingRig Rig, StallCluster.Machine Away) WithoutVote()
    {
        var rig = new FencingRig();
        StallCluster.Machine away = rig.Cluster.Followers[0];
        SetAside(rig, away, true);
        rig.Run(5);
        Assert.False(away.Node.Log.Configuration.IsVoter(away.Id));
        return (rig, away);
    }

    private static void SetAside(FencingRig rig, StallCluster.Machine node, bool isAside) => rig.Submit(
        new Command { NodeConfigure = new() { Node = node.Id.Value, Who = "ann", Draining = isAside, Maintenance = isAside } });
}
