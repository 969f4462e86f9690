using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Worlds;

/// <content>The worlds with slow links or devices. They are chosen by seed number, so that others keep their draws.</content>
internal sealed partial class SeedPlan
{
    /// <summary>Its switches have <see cref="Power.BmcHabits"/>. The stories that time a failover need quick ones.</summary>
    public bool HasSlowDevices => Cell is not null ? _isSlowCell : SeedRun.HasSlowDevices(Seed) && Mishap == Mishap.None
        && Class is SeedClass.Swarm or SeedClass.MemberSwarm or SeedClass.Shifts or SeedClass.ColdStarts
            or SeedClass.TwoNodes or SeedClass.Standoffs;

    /// <summary>Slow lock links and restarts of lock managers are its only faults, so that the lock spaces mostly work.</summary>
    public bool HasOnlySlowLockLinks => Cell is null && HasLocks && Seed % 8 == 6;

    /// <summary>Slow links of both kinds join the faults of its class.</summary>
    public bool AddsSlowLinks => Cell is null && HasLocks && Seed % 8 is 1 or 2 or 5 && Mishap == Mishap.None
        && Class is SeedClass.Swarm or SeedClass.MemberSwarm or SeedClass.Shifts or SeedClass.TwoNodes or SeedClass.ColdStarts;

    /// <summary>Its faults last long enough for a link to be held for a whole minute.</summary>
    public bool OutlastsSlowestLink => (HasOnlySlowLockLinks || AddsSlowLinks) && Seed % 7 == 3;

    /// <summary>Its lock cores pack, slice, expire and move at the lowest thresholds, and its users make them do so.</summary>
    public bool StrainsLocks => HasOnlySlowLockLinks || AddsSlowLinks || Cell?.Fault == FaultKind.SlowLockLink;
}
