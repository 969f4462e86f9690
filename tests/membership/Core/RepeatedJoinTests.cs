using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class RepeatedJoinTests
{
    [Theory]
    [InlineData(FeatureLevels.Tolerance, true)]
    [InlineData(FeatureLevels.EarnedEvidence, false)]
    public void A_join_that_is_repeated_during_a_drain_finds_its_member(uint level, bool finds)
    {
        StateDriver driver = new();
        for (uint node = 1; node <= 3; node++)
        {
            NodeJoin join = new() { Node = node, Name = $"n{node}", Nonce = node, BootId = "b1", FeatureLevel = level };
            driver.Apply(new Command { NodeJoin = join });
        }

        Assert.True(driver.Apply(new Command { FeatureRaise = new() { Level = level } }).Accepted);
        CommandOutcome first = driver.JoinGroup(2, nonce: 7);
        driver.Configure(new NodeConfigure { Node = 2, Draining = true });

        CommandOutcome repeated = driver.JoinGroup(2, nonce: 7);

        Assert.Equal((finds, finds), (repeated.Accepted, repeated.Id == first.Id));
        Assert.Equal(OutcomeCode.WrongState, driver.JoinGroup(2, nonce: 8).Code);
    }
}
