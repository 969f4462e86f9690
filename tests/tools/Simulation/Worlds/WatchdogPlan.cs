using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Simulation.Faults;

namespace Cluster.Simulation.Worlds;

/// <summary>The watchdogs of a world's machines.</summary>
/// <param name="Timeout">After which time by its machine's clock one resets it.</param>
/// <param name="Level">The fencing level that waits for them.</param>
internal sealed record WatchdogPlan(TimeSpan Timeout, int Level)
{
    /// <summary>What is waited beyond what is certain.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(50);

    // Leases of up to 1,950 ms × 1.11 or 1,750 ms × 1.25 by SettingsTurn.
    private static readonly TimeSpan s_longestLease = TimeSpan.FromMilliseconds(2_200);

    /// <summary>Whether the last pet and the end of the process come as late as they can, so that the reset does too.</summary>
    public bool HasWorstTiming { get; init; }

    /// <summary>What its nodes promise.</summary>
    public TimeSpan Guard => SelfFencingTime.Guard(Timeout);

    /// <summary>Whether nothing else can stop a node.</summary>
    public bool IsAlone => Level == 1;

    /// <summary>Some of the worlds in which anything may happen have watchdogs. Drawn apart, so that what other seeds mean stays as it is.</summary>
    public static WatchdogPlan? Draw(ulong seed, SeedClass kind, int switches, bool? guarded)
    {
        RandomStream random = new((seed * 0x9FB21C651E98DF25UL) ^ 0x5851F42D4C957F2DUL);
        bool drawn = random.Chance(0.12);
        if (kind is not (SeedClass.Swarm or SeedClass.Disturbances) || !(guarded ?? drawn))
        {
            return null;
        }

        WatchdogPlan plan = new(TimeSpan.FromMilliseconds(random.Between(600, 2_000)), random.Chance(guarded == true ? 0.8 : 0.5) ? 1 : switches + 1);
        return plan with { HasWorstTiming = random.Chance(0.25) && kind == SeedClass.Swarm };
    }

    /// <summary>The most that its nodes promise under a tolerance, which is while they raise their timeouts.</summary>
    public TimeSpan GuardWith(TimeSpan tolerance) =>
        tolerance > TimeSpan.Zero ? SelfFencingTime.Guard(2 * TimeoutTuner.TimeoutFor(tolerance + s_longestLease)) : Guard;

    /// <summary>The levels and the time that an attempt needs.</summary>
    public FencePolicy Apply(FencePolicy policy) => policy with
    {
        Levels = policy.Levels.ToDictionary(level => level.Key, IReadOnlyList<int> (level) => [.. Enumerable.Range(1, Level)]),
        AttemptDeadline = SelfFencingTime.Wait(
            new(0, Guard, s_longestLease, SettingsTurn.GreatestRateBound), TimeSpan.FromSeconds(1)),
    };

    public override string ToString() => $", watchdogs of {Timeout.TotalMilliseconds:F0} ms at level {Level}{(HasWorstTiming ? " with the worst timing" : "")}";
}
