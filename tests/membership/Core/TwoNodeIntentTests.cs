using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The link between two nodes fails during planned work. Node 1 is favoured.</summary>
public sealed class TwoNodeIntentTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_node_in_maintenance_does_not_fence_its_peer(int node)
    {
        // It keeps its vote, because its peer is drained.
        var rig = new FencingRig();
        rig.Submit(new Command { NodeConfigure = new() { Node = (uint)(3 - node), Draining = true, Who = "ann" } });
        rig.Submit(new Command { NodeConfigure = new() { Node = (uint)node, Maintenance = true, Who = "ann" } });
        rig.Run(1);
        rig.Disturb(rig[node], 30, cuts: true);

        Assert.Empty(rig.Orders);
        Assert.Contains("this node is in maintenance", rig[node].Node.StandoffState(rig.Cluster.Now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void The_peer_of_a_node_in_maintenance_goes_on_and_the_vote_returns_afterwards(int node, bool isDrained)
    {
        FencingRig rig = CutAfter(new() { Node = (uint)node, Maintenance = true, Draining = isDrained }, seconds: 3);
        Assert.True(rig[3 - node].Node.LeaseDeadline > rig.Cluster.Now);

        rig.Run(3);
        NodeConfigure end = new() { Node = (uint)node, Draining = false, Maintenance = false, Who = "ann" };
        rig.Submit(new Command { NodeConfigure = end });
        rig.Run(10);

        Assert.True(rig[3 - node].Node.State.Configuration.IsVoter(rig[node].Id));
        Assert.Empty(rig.Orders);
    }

    [Theory]
    [InlineData(1, FeatureLevels.Rollback, 4)]
    [InlineData(2, FeatureLevels.Rollback, 4)]
    [InlineData(1, FeatureLevels.Rules, 48)]
    [InlineData(2, FeatureLevels.Rules, 48)]
    public void A_drained_node_has_the_last_turn(int node, uint level, double later)
    {
        FencingRig rig = CutAfter(new() { Node = (uint)node, Draining = true }, seconds: 1, level, cut: later + 15);

        Assert.Equal(later, rig.FirstOrderOf(node) - rig.FirstOrderOf(3 - node), 0.4);
    }

    [Fact]
    public void Beside_a_released_peer_the_turns_stay_apart_wherever_the_link_fails_in_a_drain()
    {
        for (int steps = 0; steps < 8; steps++)
        {
            FencingRig rig = CutAfter(new() { Node = 1, Draining = true }, 0.01 * steps, FeatureLevels.Rollback);

            Assert.Equal(4.0, Math.Abs(rig.FirstOrderOf(1) - rig.FirstOrderOf(2)), 0.3);
        }
    }

    private static FencingRig CutAfter(
        NodeConfigure change, double seconds, uint level = FeatureLevels.Understood, double cut = 30)
    {
        var rig = new FencingRig(level: level);
        change.Who = "ann";
        rig.Submit(new Command { NodeConfigure = change });
        rig.Run(seconds);
        rig.Disturb(rig[(int)change.Node], cut, cuts: true);
        return rig;
    }
}
