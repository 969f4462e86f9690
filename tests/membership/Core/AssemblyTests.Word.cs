using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <content>An operator's word while no node is a member, so that it can name no life.</content>
public sealed partial class AssemblyTests
{
    [Fact]
    public void Where_no_node_can_join_an_operator_may_go_on_though_there_is_no_life_to_name()
    {
        NodeDriver driver = NobodyCanJoin(s_waits);
        driver.Log.Silent.Remove(new NodeId(3));
        driver.Run(TimeSpan.FromSeconds(3));
        Assert.Equal(["n2"], driver.Node.MissingNodes);
        Assert.Equal(NodeLifeState.Up, driver.StateOf(2));

        driver.Commit(driver.Node.AssembleByOperator("ann"));
        driver.Run(TimeSpan.FromSeconds(3));

        Assert.Empty(driver.Node.MissingNodes);
        Assert.Equal("ann", Assert.Single(driver.Events, IsAssembled).ClusterAssembled.Who);
        Assert.Equal(NodeLifeState.Down, driver.StateOf(2));
        Assert.Equal("n2", Assert.Single(driver.Orders).Target);
    }

    [Fact]
    public void An_operator_s_word_that_names_no_life_leaves_to_operators_what_the_settings_leave_to_them()
    {
        NodeDriver driver = NobodyCanJoin(new QuorumPolicy { WaitForAll = true, StartupFencing = StartupFencing.AskOperator });
        driver.Log.Silent.Remove(new NodeId(3));
        driver.Commit(driver.Node.AssembleByOperator("ann"));
        driver.Run(TimeSpan.FromSeconds(30));

        Assert.Empty(driver.Node.MissingNodes);
        Assert.Equal(["n1", "n2", "n3"], driver.Node.NodesLeftToAnOperator);
        Assert.Equal((NodeLifeState.Up, NodeLifeState.Up), (driver.StateOf(2), driver.StateOf(3)));
        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void An_operator_s_word_that_names_no_life_ends_with_the_processes_that_heard_it()
    {
        NodeDriver driver = NobodyCanJoin(s_waits, elsewhere => Assert.True(elsewhere.Apply(AnnsWord()).Accepted));
        driver.Run(TimeSpan.FromSeconds(30));

        Assert.Equal(["n2", "n3"], driver.Node.MissingNodes);
        Assert.Equal(NodeLifeState.Up, driver.StateOf(2));
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(1, 0, true)]
    [InlineData(2, 0, true)]
    [InlineData(3, 0, false)]
    [InlineData(0, 2, true)]
    [InlineData(0, 3, false)]
    public void A_follower_heeds_an_operator_only_if_that_leader_ran_after_this_process_started(
        ulong joinTerm, ulong readTerm, bool goesOn)
    {
        NodeDriver driver = Restarted(s_waits, elsewhere =>
        {
            elsewhere.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
            InGroup(elsewhere, 1, 2, 3);
        });
        for (ulong term = 1; term <= 3; term++)
        {
            driver.Log.Follow(new NodeId(2), term);
            driver.Run(TimeSpan.FromSeconds(1));
            if (term == 2)
            {
                // It may come in a message that was under way while the whole cluster was down.
                driver.Commit(AnnsWord());
            }

            if (term == joinTerm)
            {
                driver.Commit(Command.Parser.ParseFrom(driver.Forwarded[^1].Data.Span));
            }

            if (term == readTerm)
            {
                ulong read = Assert.Single(driver.Log.Reads);
                driver.Log.Effects.Reads.Add(new ReadResult(read, driver.Node.State.AppliedIndex, IsRefused: false));
                driver.Run(TimeSpan.FromSeconds(0.1));
            }
        }

        driver.Log.Lead(driver.Now, term: 4);
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal(goesOn ? [] : ["n2", "n3"], driver.Node.MissingNodes);
    }

    private static NodeDriver NobodyCanJoin(QuorumPolicy quorum, Action<Elsewhere>? before = null) => AfterPowerCut(
        quorum,
        elsewhere =>
        {
            elsewhere.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
            InGroup(elsewhere, 1, 2, 3);
            before?.Invoke(elsewhere);
        },
        joins: false);

    private static Command AnnsWord() => new() { RequiredLevel = FeatureLevels.Membership, ClusterAssemble = new ClusterAssemble { Who = "ann" } };
}
