using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>An "off" that failed its own verification or was killed is not overruled by a later reading of "off".</summary>
public sealed class UnfinishedOffTests
{
    [Theory]
    [InlineData(FeatureLevels.Renewal)]
    [InlineData(FeatureLevels.EarnedEvidence)]
    public void After_an_unfinished_off_the_device_must_be_seen_on_again(uint level)
    {
        TrustRig rig = Died(level);
        DeviceUse use = new(rig.Bmc) { OffMustFinish = true };
        rig.Attempt(ReplicatedFencing.Unreachable with { Failure = "device", Uses = [use with { IsOffUnfinished = true }] });

        FenceAttempt second = rig.Attempt(TrustRig.Off(use));

        Assert.Equal("unproven", second.Failure);
        Assert.Contains("An earlier off for n3 failed or did not finish", second.Detail, StringComparison.Ordinal);
        Assert.True(rig.Attempt(TrustRig.Off(use with { WasSeenOn = true })).Succeeded);
    }

    [Fact]
    public void Other_executors_learn_of_it_with_the_end_of_the_attempt()
    {
        TrustRig rig = Died();
        DeviceUse use = new(rig.Bmc) { OffMustFinish = true, IsOffUnfinished = true };

        rig.Attempt(ReplicatedFencing.Unreachable with { Uses = [use] });

        FenceAttemptEnd end = rig.Driver.Proposed.First(command => command.FenceAttemptEnd is not null).FenceAttemptEnd;
        DeviceNote note = Assert.Single(end.Notes);
        Assert.Equal(("bmc", DeviceStanding.StandingOffUnfinished), (note.Device, note.Standing));
        Assert.Equal(DeviceStanding.StandingOffUnfinished, rig.Recorded(rig.Bmc));
    }

    [Fact]
    public void The_reading_from_before_that_off_does_not_end_the_doubt_when_it_comes_late()
    {
        TrustRig rig = Died();
        FenceOrder order = rig.NextOrder();
        ReadingStart before = rig.Begin(rig.Bmc);
        DeviceUse use = new(rig.Bmc) { WasSeenOn = true, OffMustFinish = true, IsOffUnfinished = true };
        rig.Finish(order, ReplicatedFencing.Unreachable with { Uses = [use] });

        rig.SeeOn(before);

        Assert.Equal(("unproven", DeviceStanding.StandingOffUnfinished), (rig.Doubt(rig.Bmc), rig.Recorded(rig.Bmc)));
    }

    [Fact]
    public void Below_level_11_a_second_unfinished_off_outweighs_the_reading_before_it()
    {
        TrustRig rig = Died(FeatureLevels.Renewal);
        DeviceUse use = new(rig.Bmc) { WasSeenOn = true, OffMustFinish = true, IsOffUnfinished = true };
        for (int round = 0; round < 2; round++)
        {
            FenceOrder order = rig.NextOrder();
            rig.SeeOn(rig.Begin(rig.Bmc));
            rig.Finish(order, ReplicatedFencing.Unreachable with { Uses = [use] });
            Assert.Equal("unproven", rig.Doubt(rig.Bmc));
        }
    }

    [Fact]
    public void A_failure_before_the_order_went_out_leaves_the_trust()
    {
        TrustRig rig = Died();
        DeviceUse use = new(rig.Bmc) { OffMustFinish = true };
        rig.Attempt(ReplicatedFencing.Unreachable with { Uses = [use] });

        Assert.True(rig.Attempt(TrustRig.Off(use)).Succeeded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_agent_that_timed_out_without_a_result_casts_doubt_only_where_an_off_must_finish(bool mustFinish)
    {
        TrustRig rig = Died();
        rig.Attempt(ReplicatedFencing.Unreachable with { Failure = AttemptFailures.TimedOut, Device = "" });

        FenceAttempt second = rig.Attempt(TrustRig.Off(new DeviceUse(rig.Bmc) { OffMustFinish = mustFinish }));

        Assert.Equal(mustFinish ? "unproven" : "", second.Failure);
    }

    [Fact]
    public void An_attempt_whose_executor_was_lost_counts_as_unfinished_on_every_node()
    {
        TrustRig rig = Died();
        FenceOrder order = rig.NextOrder();
        rig.EndElsewhere(new FenceAttemptEnd { Failure = AttemptFailures.Unreported });
        NodeDriver other = new(leads: false, self: 2);
        other.Restore(rig.Driver.Elsewhere());
        DeviceUse use = new(rig.Bmc) { OffMustFinish = true };

        Assert.Equal("unproven", other.Node.DistrustOf(order, use)?.Failure);
        Assert.Null(other.Node.DistrustOf(order, use with { WasSeenOn = true }));
        Assert.Null(other.Node.DistrustOf(order, use with { OffMustFinish = false }));
    }

    [Fact]
    public void An_interrupted_off_says_nothing_about_the_next_incarnation()
    {
        TrustRig rig = Died();
        rig.Attempt(ReplicatedFencing.Unreachable with { Failure = AttemptFailures.TimedOut, Device = "" });
        rig.Reboot();
        rig.Die();

        Assert.True(rig.Attempt(TrustRig.Off(new DeviceUse(rig.Bmc) { OffMustFinish = true })).Succeeded);
    }

    /// <summary>The device has earned its evidence, and n3 is silent.</summary>
    private static TrustRig Died(uint level = FeatureLevels.Understood)
    {
        TrustRig rig = TrustRig.WithBmc(level);
        rig.Probe(rig.Bmc, isOn: true);
        rig.Die();
        return rig;
    }
}
