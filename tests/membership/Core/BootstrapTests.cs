using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A new cluster has its rules from its first lease. Node 3 is absent unless a test lets it join.</summary>
public sealed class BootstrapTests
{
    private static readonly MembershipTiming s_timing = new() { StartupGrace = TimeSpan.FromSeconds(5) };
    private static readonly TimeSpan s_moment = TimeSpan.FromSeconds(0.3);

    [Fact]
    public void No_lease_is_granted_before_the_baseline_level_and_the_settings_are_committed()
    {
        var driver = new NodeDriver(s_timing, prepare: log => log.IsFull = true);
        driver.Join(2);
        driver.Run(s_moment, () => driver.Hear(2));
        Assert.Empty(driver.Sent.OfType<LeaseGrant>());
        Assert.Empty(driver.Node.MissingNodes);

        driver.Commit(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Baseline } });
        driver.Run(s_moment, () => driver.Hear(2));
        Assert.Empty(driver.Sent.OfType<LeaseGrant>());

        driver.Log.IsFull = false;
        driver.Run(TimeSpan.FromSeconds(1.5), () => driver.Hear(2));
        Assert.Equal((FeatureLevels.Baseline, 1UL), (driver.Node.State.FeatureLevel, driver.Node.State.Settings.Version));
        Assert.NotEmpty(driver.Sent.OfType<LeaseGrant>());
    }

    [Theory]
    [InlineData(FeatureLevels.Tolerance, 6)]
    [InlineData(FeatureLevels.EarnedEvidence, 0)]
    public void The_tolerance_holds_from_the_first_lease_unless_a_member_does_not_know_it(uint level, int seconds)
    {
        var driver = new NodeDriver(s_timing with { Tolerance = TimeSpan.FromSeconds(6) });
        driver.Commit(new Command { NodeJoin = new NodeJoin { Node = 2, Name = "n2", Nonce = 2, FeatureLevel = level } });
        driver.Run(TimeSpan.FromSeconds(1.5), () => driver.Hear(2));

        Assert.NotEmpty(driver.Sent.OfType<LeaseGrant>());
        Assert.Equal((FeatureLevels.Baseline, 1UL), (driver.Node.State.FeatureLevel, driver.Node.State.Settings.Version));
        Assert.Equal(TimeSpan.FromSeconds(seconds), driver.Node.Settings.Timing.Tolerance);
    }

    [Fact]
    public void Wait_for_all_waits_for_an_absent_member_until_an_operator_ends_it()
    {
        var driver = new NodeDriver(s_timing, quorum: new QuorumPolicy { WaitForAll = true });
        driver.Log.Silent.Add(new NodeId(3));
        driver.Join(2);
        driver.Run(s_timing.StartupGrace + TimeSpan.FromSeconds(2), () => driver.Hear(2));
        Assert.Empty(driver.Sent.OfType<LeaseGrant>());
        Assert.Equal(MonotonicTime.DistantPast, driver.Node.LeaseDeadline);
        Assert.Equal(["n3"], driver.Node.MissingNodes);

        driver.Node.Submit(driver.Node.AssembleByOperator("ann"), driver.Now);
        driver.Run(s_moment, () => driver.Hear(2));
        Assert.NotEmpty(driver.Sent.OfType<LeaseGrant>());
    }

    [Fact]
    public void The_first_settings_and_the_arbiters_come_before_any_group_is_joined()
    {
        var driver = new NodeDriver(s_timing, leads: false);
        driver.Log.Follow(new NodeId(2));
        Incarnation life = driver.Join(1);
        driver.Node.Submit(new Command { GroupJoin = JoinOf(life) }, driver.Now);
        driver.Commit(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Baseline } });
        driver.Run(s_moment);
        Assert.False(HasForwardedJoin(driver));

        driver.Commit(new Command { SettingsChange = new SettingsChange { Who = "n2", Settings = new Settings() } });
        driver.Run(s_moment);
        Assert.True(HasForwardedJoin(driver));
    }

    [Fact]
    public void A_request_that_only_the_grace_holds_back_waits_for_its_end()
    {
        NodeDriver driver = WithWaitingJoin();

        driver.Run(s_timing.StartupGrace, () => driver.Hear(2));

        Assert.True(Assert.Single(driver.Outcomes).Outcome.Accepted);
    }

    [Fact]
    public void It_waits_no_longer_than_until_the_last_node_has_joined()
    {
        NodeDriver driver = WithWaitingJoin();

        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.05));

        Assert.True(Assert.Single(driver.Outcomes).Outcome.Accepted);
    }

    [Fact]
    public void It_is_refused_once_a_node_of_the_oldest_release_has_joined()
    {
        NodeDriver driver = WithWaitingJoin();

        driver.Commit(new Command
        {
            NodeJoin = new NodeJoin { Node = 3, Name = "n3", Nonce = 3, BootId = "b", FeatureLevel = FeatureLevels.Baseline },
        });
        driver.Run(s_moment);

        Assert.Equal(NodeLifeState.Up, driver.StateOf(3));
        Assert.Equal(OutcomeCode.Unsupported, Assert.Single(driver.Outcomes).Outcome.Code);
    }

    [Fact]
    public void A_restart_is_put_off_until_the_grace_ends()
    {
        var driver = new NodeDriver(s_timing);
        driver.Join(2);
        driver.Run(s_moment);

        RestartRefusal refusal = driver.Node.RestartProgressAt(driver.Now, TimeSpan.FromSeconds(15)).Refusal!;

        Assert.True(refusal.IsTemporary);
        Assert.Contains("the startup grace ends", refusal.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_that_the_state_refuses_do_not_cost_the_leases()
    {
        var driver = new NodeDriver(s_timing, quorum: new QuorumPolicy { TwoNodeFavoured = new NodeId(9) });
        driver.Join(2);
        driver.Run(s_moment, () => driver.Hear(2));

        Assert.Equal(0UL, driver.Node.State.Settings.Version);
        Assert.NotEmpty(driver.Sent.OfType<LeaseGrant>());
    }

    [Fact]
    public void A_copy_from_the_grace_is_recovered_without_the_absent_member_holding_the_level_back()
    {
        StateDriver driver = new();
        driver.Join(1);
        driver.Join(2);
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Baseline } });

        driver.Refound(new RefoundingPlan { Founding = Founding.Of(1, 77), Voters = [new(1)], Survivor = new(1), Who = "ann" });

        Assert.Equal(NodeLifeState.Up, driver.Node(3).State);
        Assert.Equal(FeatureLevels.Understood, driver.State.CommonFeatureLevel);
    }

    private static GroupJoin JoinOf(Incarnation life) =>
        new() { Group = "g", Node = 1, Incarnation = life.Value, Nonce = 5, RequiredEvidence = Evidence.ObservedOff };

    private static bool HasForwardedJoin(NodeDriver driver) =>
        driver.Forwarded.Exists(message => Command.Parser.ParseFrom(message.Data.Span).GroupJoin is not null);

    private static NodeDriver WithWaitingJoin()
    {
        var driver = new NodeDriver(s_timing);
        driver.Join(2);
        driver.Run(s_moment);
        GroupJoin join = JoinOf(driver.Node.Incarnation);
        (join.Kind, join.RequiresKind) = ("lockd", true);
        driver.Node.Submit(new Command { GroupJoin = join }, driver.Now);
        driver.Run(s_moment);
        Assert.Empty(driver.Outcomes);
        return driver;
    }
}
