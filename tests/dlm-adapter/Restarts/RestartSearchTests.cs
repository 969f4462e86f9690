using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Restarts;

[Tier(Tier.Default)]
[CpuBound]
public sealed class RestartSearchTests
{
    public static TheoryData<int> QuickParts => [.. Enumerable.Range(0, RestartSearch.Quick.Count)];

    [Theory]
    [MemberData(nameof(QuickParts))]
    public void No_kill_after_any_effect_breaks_an_invariant(int part)
    {
        RestartSearch result = RestartSearch.Run(RestartSearch.Quick[part]);

        TestContext.Current.TestOutputHelper?.WriteLine(result.ToString());
        Assert.True(result.Counterexample is null, result.ToString());
        Assert.True(result is { States: > 1_000, Settled: > 0 }, $"too small: {result}");
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(SuccessionMutations.ProtectBeforeRegistered), 0, "S3")]
    [InlineData(nameof(SuccessionMutations.LockWhileMarked), 3, "S3: a client holds a lock, and is marked as idle")]
    [InlineData(nameof(SuccessionMutations.ReportCoversAll), 1, "S3")]
    [InlineData(nameof(SuccessionMutations.GuardBeforeRecord), 4, "L6: clusterd has a guard that no successor would release")]
    [InlineData(nameof(SuccessionMutations.FormerGuardReleasedEarly), 5, "S3: the orphan has no guard")]
    [InlineData(nameof(SuccessionMutations.JoinOnlyForClients), 0, "L6: the lock space waits")]
    [InlineData(nameof(SuccessionMutations.ReleaseOnlyOnce), 3, "L6")]
    [InlineData(nameof(SuccessionMutations.ReplayAnswerTrusted), 7, "S3: a recovery gives away the lock that is in use")]
    [InlineData(nameof(HolderMutations.HolderNotStored), 0, "S3: clusterd has a holder that its next start would lack")]
    [InlineData(nameof(HolderMutations.ReleaseAnyOrigin), 1, "S3")]
    [InlineData(nameof(HolderMutations.GuardEndsWithProcess), 4, "S3: the orphan has no guard")]
    [InlineData(nameof(DoubtMutations.FormerReleasedEarly), 0, "S3")]
    [InlineData(nameof(DoubtMutations.FormerNeverReleased), 0, "L6: the lock space waits")]
    public void A_mutant_is_caught(string name, int part, string broken)
    {
        RestartSearch result = RestartSearch.Run(RestartSearch.Quick[part], RestartMutant.Named(name));

        Assert.StartsWith(broken, result.Counterexample?.Broken, StringComparison.Ordinal);
    }
}
