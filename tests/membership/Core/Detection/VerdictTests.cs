using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>L5: when a silent node is declared down, and when it is not.</summary>
[CpuBound]
public sealed class VerdictTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_silence_just_below_the_tolerance_costs_nothing_in_any_phase_of_the_renewal(bool ofLeader, bool cuts)
    {
        SilenceRig rig = new();
        Epoch epoch = rig.State.Epoch;
        for (int phase = 0; phase < 10; phase++)
        {
            rig.Target = ofLeader ? rig.Leader : rig.Target;
            rig.Disturb(5.99, after: 4 + (phase * 0.01), cuts);

            Assert.Equal(epoch, rig.State.Epoch);
            Assert.False(rig.Record.IsSuspect);
            Assert.True(rig.Target.Node.LeaseDeadline > rig.Cluster.Now);
            NearMiss miss = rig.Record.NearMisses[^1];
            Assert.InRange(miss.SilentMs, 5850, 6200);
            Assert.Equal(cuts ? SilenceCause.Network : SilenceCause.Pause, miss.Cause);
        }

        Assert.Equal(10, rig.Events.Count(each => each.NodeSuspected is not null));
        Assert.Equal(10, rig.Events.Count(each => each.NodeReturned is not null));
    }

    [Theory]
    [InlineData(false, 6, 6.28)]
    [InlineData(true, 6, 7)]
    [InlineData(false, 0, 0.85)]
    [InlineData(true, 0, 1.5)]
    public void A_hung_node_is_down_soon_after_the_tolerance(bool isLeader, double tolerance, double latest)
    {
        SilenceRig rig = new(tolerance: tolerance);
        rig.Target = isLeader ? rig.Leader : rig.Target;

        Assert.InRange(rig.UntilDown(), tolerance, latest);
        Assert.Equal(tolerance > 0, rig.Events.Any(each => each.NodeSuspected is not null));
    }

    [Fact]
    public void The_tolerance_holds_before_the_level_that_can_record_a_suspicion()
    {
        NodeDriver driver = new(new MembershipTiming { Tolerance = TimeSpan.FromSeconds(6) });
        driver.Run(TimeSpan.FromMilliseconds(20));
        driver.Join(2);
        driver.Hear(2);

        driver.Run(TimeSpan.FromSeconds(6));
        Assert.Equal((NodeLifeState.Up, FeatureLevels.Baseline), (driver.StateOf(2), driver.Node.State.FeatureLevel));
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal(NodeLifeState.Down, driver.StateOf(2));
        Assert.DoesNotContain(driver.Proposed, command => command.NodeSuspect is not null);
    }

    [Theory]
    [InlineData(0.16, 0.4, 10)]
    [InlineData(0.5, 2, 20)]
    public void Stalls_and_changes_of_the_leader_do_not_save_a_dead_node(double stall, double between, double latest)
    {
        SilenceRig rig = new(5);
        rig.Hang(0);

        Assert.InRange(rig.UntilDown(() => rig.StallLeader(stall, between)), 6, latest);
        Assert.Equal(NodeLifeState.Down, rig.Record.State);
    }

    [Fact]
    public void A_return_that_only_the_former_leader_heard_counts()
    {
        SilenceRig rig = new(5);
        rig.Hang(5);
        rig.Cluster.Drops = (_, _, _) => true;
        rig.Disturb(0, after: 0.2);
        Assert.True(rig.Target.Node.LeaseDeadline > rig.Cluster.Now && rig.Record.IsSuspect);
        rig.Hang(0);
        rig.Cluster.Drops = (_, _, _) => false;
        rig.StallLeader(1, after: 0);

        rig.Disturb(4.9);

        Assert.False(rig.WasAnyDown);
    }

    [Theory]
    [InlineData(6, ToleranceMutations.None)]
    [InlineData(0, ToleranceMutations.None)]
    [InlineData(6, ToleranceMutations.RushLatecomers)]
    [InlineData(6, ToleranceMutations.CountWithoutQuorum)]
    public void After_a_loss_of_quorum_a_latecomer_has_the_startup_grace(double tolerance, ToleranceMutations mutant)
    {
        SilenceRig rig = new(5, tolerance, mutant);
        rig.Target = rig.Leader;
        rig.LoseQuorum(8);

        Assert.Equal(mutant == ToleranceMutations.None, rig.UntilDown() is > 10 and < 12);
    }

    [Fact]
    public void A_latecomer_that_was_heard_has_only_the_tolerance_again()
    {
        SilenceRig rig = new();
        rig.LoseQuorum(8);
        rig.Run(2);
        Assert.Equal(new(AllowanceKind.RegainedQuorum, TimeSpan.FromSeconds(10)), rig.Allowance);
        rig.Disturb(0, after: 0.5);

        Assert.InRange(rig.UntilDown(), 6, 6.3);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_lower_tolerance_applies_from_the_next_silence(double lower)
    {
        SilenceRig rig = new();
        rig.Hang(3);
        rig.SetTolerance(lower);
        rig.Disturb(2.5);

        Assert.False(rig.WasAnyDown || rig.Record.IsSuspect);
        Assert.InRange(rig.UntilDown(), lower, 1.3);
    }

    [Theory]
    [InlineData(ToleranceMutations.None)]
    [InlineData(ToleranceMutations.IgnoreTolerance)]
    [InlineData(ToleranceMutations.NeverRepayDebt)]
    [InlineData(ToleranceMutations.NeverEndSuspicion)]
    public void A_hundred_random_disturbances_cost_nothing(ToleranceMutations mutant)
    {
        SilenceRig rig = new(mutations: mutant);
        SplitMix64 random = new(7);
        bool isWell = true;
        for (int round = 0; round < 100 && isWell; round++)
        {
            rig.Target = rig.Cluster.Machines[(int)random.Below(3)];
            rig.Disturb(1 + (random.Below(400) / 100.0), after: 1, cuts: random.Chance(0.5));
            isWell = !rig.WasAnyDown && !rig.Record.IsSuspect;
        }

        Assert.Equal(mutant == ToleranceMutations.None, isWell);
    }

    [Theory]
    [InlineData(false, ToleranceMutations.None)]
    [InlineData(true, ToleranceMutations.None)]
    [InlineData(false, ToleranceMutations.TolerateFlapping)]
    public void A_node_that_hardly_runs_is_declared_down(bool changesLeader, ToleranceMutations mutant)
    {
        SilenceRig rig = new(5, mutations: mutant);

        double took = rig.UntilDown(() =>
        {
            rig.Hang(2);
            rig.StallLeader(changesLeader ? 0.5 : 0, after: changesLeader ? 0 : 0.5);
            rig.Disturb(2.2, after: 0.3);
        });

        Assert.Equal(mutant == ToleranceMutations.None, took is > 24 and < 45);
    }

    [Fact]
    public void Frequent_short_silences_do_not_flood_the_log_and_a_long_one_is_still_reported()
    {
        SilenceRig rig = new();
        ulong before = rig.State.AppliedIndex.Value;
        for (int round = 0; round < 120; round++)
        {
            rig.Disturb(0.9, after: 0.8);
        }

        Assert.InRange(rig.State.AppliedIndex.Value - before, 64UL, 110UL);
        rig.Hang(3.2);
        Assert.True(rig.Record.IsSuspect);
    }

    [Fact]
    public void A_node_that_only_the_leader_misses_is_suspect_until_another_leads()
    {
        SilenceRig rig = new(tolerance: 1);
        StallCluster.Machine leader = rig.Leader;
        rig.Cluster.IsCut = (from, to) => (from, to) == (leader, rig.Target) || (to, from) == (leader, rig.Target);

        rig.Run(2);
        Assert.True(rig.Record.IsSuspect);
        rig.Run(4);

        Assert.NotSame(leader, rig.Leader);
        Assert.False(rig.WasAnyDown || rig.Record.IsSuspect);
    }

    [Fact]
    public void A_daemon_that_resumes_unannounced_gives_a_crash_as_the_cause()
    {
        NodeDriver driver = new(leads: false);
        driver.Log.Follow(new NodeId(2));
        NodeResume resume = new() { Node = 1, Incarnation = driver.Join(1).Value, Nonce = 42, BootId = "b1" };
        resume.FeatureLevel = FeatureLevels.Understood;
        driver.Commit(new Command { FeatureRaise = new() { Level = FeatureLevels.Understood } });

        driver.Commit(new Command { NodeResume = resume });

        Assert.Equal(SilenceCause.Crash, driver.Sent.OfType<LeaseRequest>().Single().Cause);
    }

    [Theory]
    [InlineData(FeatureLevels.Tolerance, 1)]
    [InlineData(FeatureLevels.EarnedEvidence, 0)]
    public void Without_a_tolerance_half_a_lease_is_a_near_miss(uint level, int recorded)
    {
        SilenceRig rig = new(tolerance: 0, level: level);
        int events = rig.State.Events.Count;

        rig.Disturb(0.1);
        rig.Disturb(0.5);

        Assert.Equal((recorded, events), (rig.Record.NearMisses.Count, rig.State.Events.Count));
        Assert.All(rig.Record.NearMisses, miss => Assert.Equal((777L, SilenceCause.Pause), (miss.AllowedMs, miss.Cause)));
    }
}
