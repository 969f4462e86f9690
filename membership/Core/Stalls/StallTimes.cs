namespace Cluster.Membership;

/// <summary>The durations of stall detection, all derived from the timing in force.</summary>
internal sealed class StallTimes(SettingsInForce settings)
{
    private const int ElectionTimeouts = 4;
    private static readonly TimeSpan s_minLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long without progress makes a stall: 5 s with <c>lan</c> and <c>fast</c>, 10 s with <c>wan</c>.</summary>
    public TimeSpan Limit => ElectionTimeouts * Election > s_minLimit ? ElectionTimeouts * Election : s_minLimit;

    /// <summary>Between checks, notices and reports.</summary>
    public TimeSpan Interval => Limit / 20;

    /// <summary>Between probes of a link that answers.</summary>
    public TimeSpan ProbeInterval => Limit / 5;

    /// <summary>How long a notice, a report or a probe's answer counts.</summary>
    public TimeSpan Validity => Limit / 2;

    /// <summary>The maximum election timeout.</summary>
    public TimeSpan Election => settings.Timing.ElectionTimeoutMax;

    /// <summary>A node that has answered no heartbeat for so long is silent.</summary>
    public TimeSpan Silence => settings.Timing.LeaseBound;
}
