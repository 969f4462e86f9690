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
}
