using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What the replicated state refuses and takes where two voters go by two-node mode; what the daemons do then, see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeStateTests
{
    [Fact]
    public void An_operator_may_have_one_of_two_fenced_as_the_other_goes_on_alone()
    {
        var pair = new ClusterConfiguration([new(1), new(2)], learners: [new(3)]);
        StateDriver driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Configure(pair);
        Command fence = new() { FenceOpen = new FenceOpen { Node = 2, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" } };
        Assert.Equal(OutcomeCode.WouldLoseQuorum, driver.Apply(fence).Code);

        driver.Apply(new Command { SettingsChange = new SettingsChange { Who = "ann", Settings = new ClusterSettings { Quorum = TwoNodeTests.Two }.ToSettings() } });

        Assert.True(driver.Apply(fence).Accepted);

        // The one that is to go on alone is needed.
        fence.FenceOpen.Node = 1;
        Assert.Equal(OutcomeCode.WouldLoseQuorum, driver.Apply(fence).Code);
    }

    [Fact]
    public void An_operator_may_not_have_that_one_of_two_fenced_whose_vote_is_the_majority_by_itself()
    {
        StateDriver driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)], votes: new SortedDictionary<NodeId, int> { [new(2)] = 3 }));
        driver.Apply(new Command { SettingsChange = new SettingsChange { Who = "ann", Settings = new ClusterSettings { Quorum = TwoNodeTests.Two }.ToSettings() } });
        CommandOutcome Fence(uint node) =>
            driver.Apply(new Command { FenceOpen = new FenceOpen { Node = node, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" } });

        Assert.Equal(OutcomeCode.WouldLoseQuorum, Fence(2).Code);
        Assert.True(Fence(1).Accepted);
    }

    [Fact]
    public void A_favoured_node_that_was_removed_does_not_stand_in_the_way_of_other_settings()
    {
        StateDriver driver = new StateDriver().AtMembershipLevel();
        QuorumPolicy policy = TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(3) };
        CommandOutcome Change(QuorumPolicy quorum) => driver.Apply(new Command
        {
            SettingsChange = new SettingsChange
            {
                BasedOn = driver.State.Settings.Version, Who = "ann", Settings = new ClusterSettings { Quorum = quorum }.ToSettings(),
            },
        });
        Assert.True(Change(policy).Accepted);
        Assert.True(driver.Apply(new Command { NodeRemove = new NodeRemove { Node = 3, Who = "ann" } }).Accepted);

        Assert.True(Change(policy with { VotersWanted = 3 }).Accepted);
        Assert.Equal(OutcomeCode.UnknownNode, Change(policy with { TwoNodeFavoured = new NodeId(4) }).Code);
    }

    [Fact]
    public void Two_node_mode_can_t_begin_while_a_watchdog_resets_a_node_that_loses_its_lease()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        Assert.True(Change(driver, new QuorumPolicy()).Accepted);
        Guard(driver, 2, 10_000);

        CommandOutcome outcome = Change(driver, TwoNodeTests.Two);

        Assert.Equal(OutcomeCode.WrongState, outcome.Code);
        Assert.Contains("two-node mode can't begin: the watchdog of n2", outcome.Detail, StringComparison.Ordinal);
        Assert.True(Change(driver, new QuorumPolicy { VotersWanted = 3 }).Accepted);

        // With poison pills a node promises nothing about its lease.
        Guard(driver, 2, 0);
        Assert.True(Change(driver, TwoNodeTests.Two).Accepted);
    }

    [Fact]
    public void Who_would_be_reset_without_a_lease_may_not_join_in_two_node_mode()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        Assert.True(Change(driver, TwoNodeTests.Two).Accepted);
        NodeJoin join = new() { Node = 3, Name = "n3", Nonce = 33, BootId = "b2", FeatureLevel = FeatureLevels.Understood, SelfFencingMs = 10_000 };

        CommandOutcome outcome = driver.Apply(new Command { NodeJoin = join.Clone() });

        Assert.Equal(OutcomeCode.WrongState, outcome.Code);
        Assert.Contains("n3 can't join: its watchdog", outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(3UL, driver.Life(3));
        Assert.Null(driver.Node(3).Successor);
        Assert.True(driver.Join(3, nonce: 33, boot: "b2").Accepted);
    }

    [Fact]
    public void Who_was_let_in_with_its_watchdog_by_an_older_build_is_let_in_again()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        Guard(driver, 3, 10_000);
        driver.Apply(new Command { NodeLeave = new NodeLeave { Node = 3, Incarnation = driver.Life(3) } });
        Assert.True(Change(driver, TwoNodeTests.Two).Accepted);

        NodeJoin join = new() { Node = 3, Name = "n3", Nonce = 33, BootId = "b2", FeatureLevel = FeatureLevels.Understood, SelfFencingMs = 10_000 };
        Assert.True(driver.Apply(new Command { NodeJoin = join }).Accepted);
    }

    [Theory]
    [InlineData(FeatureLevels.Rules, 7, true)]
    [InlineData(FeatureLevels.Rules, 1, false)] // the vote never comes
    [InlineData(FeatureLevels.Intent, 7, false)] // as release 0.9.0 decides
    public void A_maintenance_waits_for_a_vote_that_is_about_to_return(uint level, int votersWanted, bool isPending)
    {
        var driver = new StateDriver();
        driver.AllJoin();
        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);
        driver.Configure(new ClusterConfiguration([new(1)], learners: [new(2), new(3)]));
        Assert.True(Change(driver, TwoNodeTests.Two with { VotersWanted = votersWanted }).Accepted);

        Assert.True(driver.Configure(new NodeConfigure { Node = 2, Maintenance = true, AwaitsNode = true }).Accepted);

        Assert.Equal(isPending, driver.Node(2).IsMaintenancePending);
    }

    private static CommandOutcome Change(StateDriver driver, QuorumPolicy quorum) => driver.Apply(new Command
    {
        SettingsChange = new SettingsChange { BasedOn = driver.State.Settings.Version, Who = "ann", Settings = new ClusterSettings { Quorum = quorum }.ToSettings() },
    });

    private static void Guard(StateDriver driver, uint node, uint guardMs) =>
        Assert.True(driver.Apply(new Command { NodeGuard = new NodeGuard { Node = node, Incarnation = driver.Life(node), SelfFencingMs = guardMs } }).Accepted);
}
