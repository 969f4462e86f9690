namespace Cluster.Api.Planning.Supervision;

/// <summary>Deliberate bugs that the simulation must catch; never set in production.</summary>
[Flags]
public enum SupervisorMutations
{
    None = 0,
    TrustStopUnchecked = 1 << 0,
    IgnoreFailedStop = 1 << 1,
    StartOnUnconfirmedClaim = 1 << 2,
    StartBeforeFencing = 1 << 3,
    SkipSearchForCopies = 1 << 4,
    RestartWhatIsAdopted = 1 << 5,
    StopAtOnceWithoutQuorum = 1 << 6,
    ForgetServiceFailure = 1 << 7,
    KeepServiceWhenDrained = 1 << 8,
    IgnoreLeftover = 1 << 9,
    FenceForLeftover = 1 << 10,
    FenceAtFirstFailedStop = 1 << 11,
    FenceForSlowProbe = 1 << 12,
    FenceForUncalledStop = 1 << 13,
    CountPauseAgainstStop = 1 << 14,
    FenceForWhatRunsEverywhere = 1 << 15,
    ExcuseAnyFailedProbe = 1 << 16,
    BlockOnStandbyProbe = 1 << 17,
    NeverRetry = 1 << 20,
    RetryWithoutPause = 1 << 21,
    FenceForRetry = 1 << 22,
    YieldWithoutOffer = 1 << 23,
    StayWithoutCarrier = 1 << 24,
    FailBackToFlappingLink = 1 << 25,
    ActWhileUnmanaged = 1 << 26,
    StartAddedUnprobed = 1 << 27,
}
