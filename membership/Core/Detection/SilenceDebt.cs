namespace Cluster.Membership;

/// <summary>
/// The debt of a node's former silences, in a cluster of any size. It is a leaky bucket: a silence that outlasts the lease adds
/// its length, and other time repays twice its own. The unit is the tolerance, so that a change of the setting makes no node a
/// flapping one.
/// </summary>
internal static class SilenceDebt
{
    /// <summary>A node with this much is flapping.</summary>
    public const double Max = 4;

    private const double RepaymentRate = 2;

    /// <summary>A silence that a grace or maintenance covers adds nothing.</summary>
    public static bool IsOwed(TimeSpan silence, AllowanceKind allowance, MembershipTiming timing) =>
        silence > timing.LeaseBound && allowance is AllowanceKind.Tolerance or AllowanceKind.Flapping or AllowanceKind.Fence;

    /// <summary>The debt after a span of time that is owed, or that repays.</summary>
    public static double After(double debt, TimeSpan span, bool isOwed, TimeSpan tolerance) => tolerance <= TimeSpan.Zero ? 0
        : isOwed ? debt + Math.Min(span / tolerance, 1)
        : Math.Max(debt - (RepaymentRate * (span / tolerance)), 0);
}
