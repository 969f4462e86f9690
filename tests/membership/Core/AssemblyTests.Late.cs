using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <content>What arrives, or is decided, later than it was said.</content>
public sealed partial class AssemblyTests
{
    [Theory]
    [InlineData(1ul)]
    [InlineData(0ul)]
    public void A_lease_asked_for_in_an_earlier_term_is_no_sign_that_the_cluster_goes_on(ulong term)
    {
        NodeDriver driver = AfterPowerCut(s_waits, follows: true);
        driver.Log.Lead(driver.Now + TimeSpan.FromMilliseconds(10), 3);
        driver.Run(TimeSpan.FromSeconds(0.1));

        // It was under way while all daemons were down, this one and the one that sent it.
        driver.Receive(new LeaseRequest(new NodeId(2), new NodeId(1), driver.Node.State.FindNode("n2")!.Incarnation, driver.Now, new Term(term)));
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal(["n2", "n3"], driver.Node.MissingNodes);
        Assert.DoesNotContain(driver.Sent, message => message is LeaseGrant);

        driver.Hear(2);
        Assert.Empty(driver.Node.MissingNodes);
    }

    [Fact]
    public void A_node_that_joined_through_this_leader_is_not_left_to_an_operator_before_it_asks_for_a_lease()
    {
        NodeDriver driver = AfterPowerCut(new QuorumPolicy { StartupFencing = StartupFencing.AskOperator }, elsewhere =>
            elsewhere.Apply(new Command { NodeLeave = new NodeLeave { Node = 2, Incarnation = elsewhere.Life(2) } }));

        driver.Log.Silent.Remove(new NodeId(2));
        driver.Run(TimeSpan.FromSeconds(0.1));
        driver.Join(2);

        Assert.Equal(NodeLifeState.Up, driver.StateOf(2));
        Assert.Equal(["n3"], driver.Node.NodesLeftToAnOperator);
    }

    [Fact]
    public void A_member_asks_in_the_term_of_the_leader_that_it_asks()
    {
        NodeDriver driver = AfterPowerCut(new QuorumPolicy(), follows: true);
        driver.Sent.Clear();
        driver.Run(TimeSpan.FromSeconds(1));

        Assert.All(driver.Sent.OfType<LeaseRequest>(), request => Assert.Equal((new NodeId(2), new Term(2)), (request.To, request.Term)));
        Assert.Contains(driver.Sent, message => message is LeaseRequest);
    }

    [Fact]
    public void A_life_that_joins_an_assembled_cluster_belongs_to_it_though_the_leader_that_heard_it_has_left_by_then()
    {
        StateDriver driver = Assembled();
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
        ulong leader = driver.Life(1);
        driver.Join(2, nonce: 9, boot: "b2");
        driver.Apply(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = leader } });
        driver.TakeEvents();

        Assert.True(Assemble(driver, "", leader, driver.Life(2)).Accepted);

        Assert.True(driver.State.IsAssembled(driver.Node(2).Incarnation));
        Assert.True(driver.State.IsAssembled(driver.Node(3).Incarnation));
        Assert.False(driver.State.IsAssembled(new Incarnation(leader)));
        Assert.Empty(driver.TakeEvents());
    }
}
