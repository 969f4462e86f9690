using System.Globalization;
using static Cluster.Membership.SettingsForms;

namespace Cluster.Membership;

/// <summary>How the durations of lease, detector and elections must fit together.</summary>
internal static class TimingRules
{
    /// <summary>What is shorter could be a tick of the loop that came late.</summary>
    private static readonly TimeSpan s_leastStall = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// What clocks in good order do by themselves: a crystal is off by up to 0.05 %, and the kernel slews a clock by up to another 0.05 % when it is set
    /// by the network. Two differ by up to 1.001 / 0.999; rounded up to what settings can say.
    /// </summary>
    private const double LeastClockRateBound = 1.003;

    private const double MostClockRateBound = 2.0;

    public static void Check(MembershipTiming timing, List<string> problems)
    {
        TimeSpan heartbeat = timing.HeartbeatInterval;
        Require(heartbeat > TimeSpan.Zero, $"heartbeat interval {Ms(heartbeat)} must be positive", problems);
        Require(
            timing.ElectionTimeoutMin >= 3 * heartbeat,
            $"minimum election timeout {Ms(timing.ElectionTimeoutMin)} must be at least 3 × heartbeat interval {Ms(heartbeat)} = {Ms(3 * heartbeat)}",
            problems);
        Require(
            timing.ElectionTimeoutMax > timing.ElectionTimeoutMin,
            $"maximum election timeout {Ms(timing.ElectionTimeoutMax)} must exceed the minimum, {Ms(timing.ElectionTimeoutMin)}",
            problems);
        Require(
            timing.ClockRateBound is >= LeastClockRateBound and <= MostClockRateBound,
            string.Create(
                CultureInfo.InvariantCulture,
                $"clock-rate bound {timing.ClockRateBound} must be between {LeastClockRateBound} and {MostClockRateBound}: a clock can be off by 0.05 % and be slewed by another 0.05 %, so two differ by up to 1.001 / 0.999 = 1.00201"),
            problems);

        // The engine's own rule: one heartbeat may be lost, and the follower's clock run slower than the leader's. It takes settings while it runs, so they are
        // refused here rather than there.
        TimeSpan twoHeartbeats = 2 * heartbeat * (timing.ClockRateBound is >= LeastClockRateBound and <= MostClockRateBound ? timing.ClockRateBound : 1);
        Require(
            timing.ElectionTimeoutMin >= twoHeartbeats,
            string.Create(
                CultureInfo.InvariantCulture,
                $"minimum election timeout {Ms(timing.ElectionTimeoutMin)} must be at least 2 × heartbeat interval {Ms(heartbeat)} × clock-rate bound {timing.ClockRateBound} = {Ms(twoHeartbeats)}"),
            problems);
        Require(
            timing.Lease >= 4 * heartbeat,
            $"lease {Ms(timing.Lease)} must be at least 4 × heartbeat interval {Ms(heartbeat)} = {Ms(4 * heartbeat)}",
            problems);

        // Not for safety: members would lose their leases, and lock managers freeze, whenever the leader changes.
        TimeSpan change = timing.ElectionTimeoutMax + (2 * heartbeat);
        Require(
            timing.Lease >= change,
            $"lease {Ms(timing.Lease)} must outlast a leader change: maximum election timeout {Ms(timing.ElectionTimeoutMax)} "
            + $"+ 2 × heartbeat interval {Ms(heartbeat)} = {Ms(change)}",
            problems);
        CheckStall(timing, problems);
    }

    /// <summary>How long until a node is declared down at most: a leader is found, and then waits for the end of what its predecessor granted.</summary>
    public static TimeSpan Detection(MembershipTiming timing) => timing.ElectionTimeoutMax + timing.LeaseBound;

    private static void CheckStall(MembershipTiming timing, List<string> problems)
    {
        Require(timing.StallThreshold >= s_leastStall, $"stall threshold {Ms(timing.StallThreshold)} must be at least {Ms(s_leastStall)}", problems);
        Require(
            timing.StallThreshold < timing.Lease,
            $"stall threshold {Ms(timing.StallThreshold)} must be below the lease {Ms(timing.Lease)}",
            problems);

        // A leader that was stalled for so long that another may lead must notice it.
        Require(
            timing.StallThreshold < timing.ElectionTimeoutMin,
            $"stall threshold {Ms(timing.StallThreshold)} must be below the minimum election timeout {Ms(timing.ElectionTimeoutMin)}",
            problems);
    }

    private static void Require(bool condition, string problem, List<string> problems)
    {
        if (!condition)
        {
            problems.Add(problem);
        }
    }
}
