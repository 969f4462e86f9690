namespace Cluster.Membership;

/// <summary>
/// The deadline of an attempt that waits for its target's watchdog. A tolerance lengthens that wait, so the deadline grows with
/// it. Other devices keep theirs, so that one which does not answer delays the next level no longer than before.
/// </summary>
public static class SelfFencingDeadline
{
    /// <summary>Whether an agent waits for a watchdog. Stored devices have nothing but this name to show it.</summary>
    public static bool AppliesTo(string? agent) =>
        BuiltInAgents.Find(agent)?.Means is FenceMeans.Watchdog or FenceMeans.PoisonPill;

    /// <summary>What is added to the attempt deadline or the off timeout; zero without a tolerance or a watchdog.</summary>
    public static TimeSpan ExtraFor(NodeRecord? target, MembershipTiming timing) =>
        TimeSpan.FromSeconds(Math.Ceiling((target?.ExtendedGuard.TotalSeconds ?? 0) * timing.ClockRateBound));
}
