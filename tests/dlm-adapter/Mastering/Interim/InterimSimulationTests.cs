using System.Globalization;

namespace Cluster.Locks.Mastering.Tests.Interim;

[CpuBound]
public sealed class InterimSimulationTests
{
    private const int MaxSeedsForMutant = 1000;

    private static readonly string[] s_cases =
    [
        "interim beside 1 generations", "interim beside 2 generations", "restart of all survivors", "restart of some survivors",
        nameof(LockMessageBody.TreeEnd), nameof(LockMessageBody.Forget), "audit", "audit beside an absent node",
    ];

    [Fact]
    public void A_restart_beside_unfenced_nodes_blocks_nothing_more_and_gives_nothing_away() => RunSeeds(40);

    [Fact]
    public void An_absent_pod_blocks_only_what_its_users_hold_and_they_keep_it() => RunSeeds(40, hasPods: true);

    [Fact]
    public void A_killed_or_silent_member_blocks_only_what_its_summary_names() => RunSeeds(40, hasSummaries: true);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [InlineData(true, true)]
    public void Nor_under_many_seeds(bool hasPods, bool hasSummaries = false) => RunSeeds(
        int.Parse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS") ?? "1500", CultureInfo.InvariantCulture),
        hasPods,
        hasSummaries);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(InterimMutation.RebuildWithoutUnfenced), "S3")]
    [InlineData(nameof(InterimMutation.GrantUnknownShares), "S3")]
    [InlineData(nameof(InterimMutation.GrantUnknownMasters), "S3")]
    [InlineData(nameof(InterimMutation.ServeAfterTestifying), "S3")]
    [InlineData(nameof(InterimMutation.CountTestimonyAlone), "S3")]
    [InlineData(nameof(InterimMutation.CountEarlierTestimony), "S3")]
    [InlineData(nameof(InterimMutation.WithholdSurvivorsTrees), "L6")]
    [InlineData(nameof(InterimMutation.GrantAfterDeclaring), "S8", true)]
    [InlineData(nameof(InterimMutation.KeepUndeclaredLocks), "L6", true)]
    public void A_fault_in_the_core_is_caught(string mutation, string promise, bool hasPods = false) => Assert.Contains(
        Enumerable.Range(1, MaxSeedsForMutant)
            .SelectMany(seed => InterimSimulation.Run(seed, Enum.Parse<InterimMutation>(mutation), hasPods).Violations),
        violation => violation.StartsWith(promise, StringComparison.Ordinal));

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(InterimMutation.LockBeyondSummary), "S3")]
    [InlineData(nameof(InterimMutation.IgnoreSummaries), "L6")]
    public void A_fault_in_summaries_is_caught(string mutation, string promise) => Assert.Contains(
        Enumerable.Range(1, MaxSeedsForMutant).SelectMany(
            seed => InterimSimulation.Run(seed, Enum.Parse<InterimMutation>(mutation), hasSummaries: true).Violations),
        violation => violation.StartsWith(promise, StringComparison.Ordinal));

    [Fact]
    public void A_summary_of_500_names_blocks_few_others()
    {
        ResourceName[] names = [.. Enumerable.Range(0, 10_500).Select(each => ResourceName.Create($"job-{each}"))];
        OwnSummary summary = new(file: null);
        Array.ForEach(names[..500], summary.Add);
        byte[]? bitmap = Membership.LockSummary.Decode(summary.Text);

        Assert.All(names[..500], name => Assert.True(OwnSummary.Names(bitmap, name)));
        Assert.InRange(names.Skip(500).Count(name => OwnSummary.Names(bitmap, name)), 0, 40);
    }

    private static void RunSeeds(int seeds, bool hasPods = false, bool hasSummaries = false)
    {
        HashSet<string> seen = [];
        List<string> failed = [];
        for (int seed = 1; seed <= seeds && failed.Count < 10; seed++)
        {
            InterimGroup run = InterimSimulation.Run(seed, hasPods: hasPods, hasSummaries: hasSummaries);
            failed.AddRange(run.Violations.Take(1).Select(violation => $"seed {seed}: {violation}"));
            seen.UnionWith(run.Seen);
        }

        Assert.True(failed.Count == 0, string.Join('\n', failed));
        Assert.Empty(s_cases.Except(seen));
    }
}
