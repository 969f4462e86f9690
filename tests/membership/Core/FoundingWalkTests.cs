namespace Cluster.Membership.Tests;

/// <summary>A cluster that is founded anew from old copies while lock managers of before run on gives nothing of theirs away (S3), and uses no life and no token twice (S5, S6).</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class FoundingWalkTests
{
    [Theory]
    [InlineData(200)]
    public void Whatever_the_copy_lacks_nothing_that_runs_loses_what_it_holds(int seeds)
    {
        int starts = 0;
        int returns = 0;
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            FoundingWalk walk = new(seed);
            string? broken = walk.Run();
            Assert.True(broken is null, $"seed {seed}: {broken}");
            starts += walk.Starts;
            returns += walk.Returns;
        }

        Assert.True(
            starts > 2 * seeds && returns > seeds / 5,
            $"too tame: {starts} generations began after a founding, {returns} machines came back that had only been cut off");
    }

    [Tier(Tier.Full)]
    [Fact]
    public void Nor_on_further_seeds() => Whatever_the_copy_lacks_nothing_that_runs_loses_what_it_holds(500);

    [Theory]
    [InlineData(MembershipMutations.TrustFormerLives)]
    [InlineData(MembershipMutations.RestartGroupBeforeEvidence)]
    public void Each_mistake_is_caught(MembershipMutations mistake) =>
        Assert.Contains(Enumerable.Range(1, 200), seed => new FoundingWalk((ulong)seed, mistake).Run() is not null);
}
