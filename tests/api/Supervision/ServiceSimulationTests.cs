using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>A service never runs twice, outlasts disturbances, runs again after any faults, and does not circle.</summary>
[CpuBound]
public sealed class ServiceSimulationTests
{
    private static readonly Dictionary<SupervisorMutations, string> s_checkers = new()
    {
        [SupervisorMutations.TrustStopUnchecked] = "runs twice",
        [SupervisorMutations.IgnoreFailedStop] = "runs twice",
        [SupervisorMutations.StartOnUnconfirmedClaim] = "runs twice",
        [SupervisorMutations.StartBeforeFencing] = "runs twice",
        [SupervisorMutations.SkipSearchForCopies] = "runs twice",
        [SupervisorMutations.RestartWhatIsAdopted] = "disturbed",
        [SupervisorMutations.StopAtOnceWithoutQuorum] = "disturbed",
        [SupervisorMutations.ForgetServiceFailure] = "circles",
        [SupervisorMutations.KeepServiceWhenDrained] = "stalls",
        [SupervisorMutations.IgnoreLeftover] = "runs twice",
        [SupervisorMutations.FenceForLeftover] = "disturbed",
        [SupervisorMutations.FenceAtFirstFailedStop] = "needless fence",
        [SupervisorMutations.FenceForSlowProbe] = "needless fence",
        [SupervisorMutations.FenceForUncalledStop] = "needless fence",
        [SupervisorMutations.CountPauseAgainstStop] = "needless fence",
        [SupervisorMutations.FenceForWhatRunsEverywhere] = "needless fence",
        [SupervisorMutations.ExcuseAnyFailedProbe] = "runs twice",
        [SupervisorMutations.BlockOnStandbyProbe] = "stalls",
        [SupervisorMutations.NeverRetry] = "left down",
        [SupervisorMutations.RetryWithoutPause] = "circles",
        [SupervisorMutations.FenceForRetry] = "needless fence",
        [SupervisorMutations.YieldWithoutOffer] = "disturbed",
        [SupervisorMutations.StayWithoutCarrier] = "unreachable",
        [SupervisorMutations.FailBackToFlappingLink] = "circles",
        [SupervisorMutations.ActWhileUnmanaged] = "disturbed",
        [SupervisorMutations.StartAddedUnprobed] = "runs twice",
        [SupervisorMutations.StartOnOldKnowledge] = "stale start",
        [SupervisorMutations.WaitForSilentNode] = "slow failover",
        [SupervisorMutations.StopWhatIsRepaired] = "touched",
        [SupervisorMutations.StartWithoutConditions] = "unverified start",
        [SupervisorMutations.TrustStartUnchecked] = "unverified start",
        [SupervisorMutations.FailWholeForAdded] = "disturbed",
        [SupervisorMutations.KeepRemoved] = "not as defined",
        [SupervisorMutations.SuspendCareForProbes] = "left down",
        [SupervisorMutations.StopUnmanagedOnExit] = "touched",
        [SupervisorMutations.ForgetSparedCopy] = "runs twice",
        [SupervisorMutations.IgnoreApart] = "not apart",
        [SupervisorMutations.RestartOnOldKnowledge] = "stale start",
        [SupervisorMutations.ProbeSilently] = "stale start",
        [SupervisorMutations.LeaveWithoutLook] = "stale start",
        [SupervisorMutations.SkipOwnLook] = "stale start",
        [SupervisorMutations.BlockOnBrokenStandby] = "left down",
        [SupervisorMutations.CheckFrozenDisk] = "disturbed",
    };

    public static TheoryData<string> MutantNames => [.. Enum.GetNames<SupervisorMutations>().Skip(1)];

    [Fact]
    public void No_seed_breaks_a_promise() => AssertClean(1, 48);

    [Fact]
    [Tier(Tier.Full)]
    public void Nor_does_any_of_many() => AssertClean(49, 2000);

    [Tier(Tier.Shipped)]
    [Theory]
    [MemberData(nameof(MutantNames))]
    public void Each_mutant_is_caught_by_its_checker(string name)
    {
        SupervisorMutations mutant = Enum.Parse<SupervisorMutations>(name);

        string? caught = Enumerable.Range(1, 150).SelectMany(seed => Run(seed, mutant))
            .FirstOrDefault(violation => violation.StartsWith(s_checkers[mutant], StringComparison.Ordinal));

        Assert.NotNull(caught);
    }

    private static List<string> Run(int seed, SupervisorMutations mutations) =>
    [
        .. new ServiceStory(seed, mutations).Run(),
        .. new StopStory(seed, mutations).Run(),
        .. StandbyStory.Run(seed, mutations),
        .. FrozenDiskStory.Run(seed, mutations),
        .. new CareStory(seed, mutations).Run(),
        .. new HandworkStory(seed, mutations).Run(),
        .. new AdminStory(seed, mutations).Run(),
    ];

    private static void AssertClean(int first, int count) => Assert.Empty(Enumerable.Range(first, count).SelectMany(
        seed => Run(seed, SupervisorMutations.None).Take(1).Select(text => $"seed {seed}: {text}")));
}
