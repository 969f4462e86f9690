using System.Text.Json;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Every cluster setting but <c>timing.profile</c>, which chooses the defaults. The rows drive the stored form, the rules, the
/// REST API, the configuration file and the chart's schema; docs/internals/settings.md shows how to add one.
/// </summary>
public static class SettingTable
{
    /// <summary>A cluster with a mistyped unit would elect no leader, so the setting could not be corrected.</summary>
    private const int MaxTimingMs = 600_000;

    private const int DayMs = 86_400_000;

    private static readonly SettingSection<MembershipTiming, TimingSettings> s_timing =
        new("timing", s => s.Timing, (s, v) => s with { Timing = v }, f => f.Timing, f => f.Timing ??= new());

    private static readonly SettingSection<QuorumPolicy, QuorumSettings> s_quorum =
        new("quorum", s => s.Quorum, (s, v) => s with { Quorum = v }, f => f.Quorum, f => f.Quorum ??= new());

    private static readonly SettingSection<FencePolicy, FencingSettings> s_fencing =
        new("fencing", s => s.Fencing, (s, v) => s with { Fencing = v }, f => f.Fencing, f => f.Fencing ??= new());

    private static readonly SettingSection<GroupPolicy, GroupSettings> s_groups =
        new("groups", s => s.Groups, (s, v) => s with { Groups = v }, f => f.Groups, f => f.Groups ??= new());

    private static readonly SettingSection<HistoryLimits, LimitSettings> s_limits =
        new("limits", s => s.Limits, (s, v) => s with { Limits = v }, f => f.Limits, f => f.Limits ??= new());

    public static SettingSection Timing => s_timing;

    public static SettingSection Quorum => s_quorum;

    public static SettingSection Fencing => s_fencing;

    public static SettingSection Groups => s_groups;

    public static SettingSection Limits => s_limits;

    public static IReadOnlyList<SettingSection> Sections { get; } = [s_timing, s_quorum, s_fencing, s_groups, s_limits];

    /// <summary>All builds must refuse a change alike, so released rows keep their order, titles and bounds.</summary>
    public static IReadOnlyList<SettingRow> Rows { get; } =
    [
        s_timing.Row("heartbeatInterval", "heartbeat interval",
            v => v.HeartbeatInterval, (v, x) => v with { HeartbeatInterval = x },
            f => f.HeartbeatMs, (f, x) => f.HeartbeatMs = x),
        s_timing.Row("electionTimeoutMin", "minimum election timeout",
            v => v.ElectionTimeoutMin, (v, x) => v with { ElectionTimeoutMin = x },
            f => f.ElectionTimeoutMinMs, (f, x) => f.ElectionTimeoutMinMs = x),
        s_timing.Row("electionTimeoutMax", "maximum election timeout",
            v => v.ElectionTimeoutMax, (v, x) => v with { ElectionTimeoutMax = x },
            f => f.ElectionTimeoutMaxMs, (f, x) => f.ElectionTimeoutMaxMs = x)
            with { Max = MaxTimingMs },
        s_timing.Row("lease", "lease",
            v => v.Lease, (v, x) => v with { Lease = x }, f => f.LeaseMs, (f, x) => f.LeaseMs = x)
            with { Max = MaxTimingMs },
        s_timing.Row("clockRateBound", "clock-rate bound",
            v => v.ClockRateBound, (v, x) => v with { ClockRateBound = x },
            f => f.ClockRateBoundPermille, (f, x) => f.ClockRateBoundPermille = x),
        s_timing.Row("stallThreshold", "stall threshold",
            v => v.StallThreshold, (v, x) => v with { StallThreshold = x },
            f => f.StallThresholdMs, (f, x) => f.StallThresholdMs = x),
        s_timing.Row("startupGrace", "startup grace",
            v => v.StartupGrace, (v, x) => v with { StartupGrace = x }, f => f.StartupGraceMs, (f, x) => f.StartupGraceMs = x)
            with { Max = MaxTimingMs },

        // No level: a new cluster stores it before it knows its members' levels. Older builds keep the field unread, and
        // SettingsInForce leaves it without effect beside them.
        s_timing.Row("tolerance", "tolerance",
            v => v.Tolerance, (v, x) => v with { Tolerance = x }, f => f.ToleranceMs, (f, x) => f.ToleranceMs = x)
            with { Max = MaxTimingMs, IsZeroUnlessStored = true },

        s_quorum.Row("votersWanted", "voters wanted",
            v => v.VotersWanted, (v, x) => v with { VotersWanted = x }, f => f.VotersWanted, (f, x) => f.VotersWanted = x)
            with { Min = 1, Max = 101 },
        s_quorum.Row("waitForAll", "wait-for-all",
            v => v.WaitForAll, (v, x) => v with { WaitForAll = x }, f => f.WaitForAll, (f, x) => f.WaitForAll = x),
        s_quorum.Row("startupFencing", "startup fencing",
            v => v.StartupFencing, (v, x) => v with { StartupFencing = x },
            f => f.StartupFencing, (f, x) => f.StartupFencing = x)
            with { Words = Words(StartupFencing.FenceUnseen, StartupFencing.AskOperator) },
        s_quorum.Row("lastManStanding", "last-man-standing",
            v => v.LastManStanding, (v, x) => v with { LastManStanding = x },
            f => f.LastManStanding, (f, x) => f.LastManStanding = x),
        s_quorum.Row("lastManStandingWindow", "last-man-standing window",
            v => v.LastManStandingWindow, (v, x) => v with { LastManStandingWindow = x },
            f => f.LastManStandingWindowMs, (f, x) => f.LastManStandingWindowMs = x)
            with { Rule = (s, _) => SettingsRules.LastManStandingWindow(s) },
        s_quorum.Row("twoNode", "two-node mode",
            v => v.TwoNode, (v, x) => v with { TwoNode = x }, f => f.TwoNode, (f, x) => f.TwoNode = x),
        s_quorum.Row("twoNodeDelay", "two-node delay",
            v => v.TwoNodeDelay, (v, x) => v with { TwoNodeDelay = x }, f => f.TwoNodeDelayMs, (f, x) => f.TwoNodeDelayMs = x)
            with { Rule = (s, _) => SettingsRules.TwoNodeDelay(s) },
        s_quorum.Row("twoNodePriority", "two-node priority",
            v => v.TwoNodePriority, (v, x) => v with { TwoNodePriority = x },
            f => f.TwoNodePriority, (f, x) => f.TwoNodePriority = x)
            with { Rule = SettingsRules.TwoNodePriority, Level = FeatureLevels.Fencing },
        s_quorum.Row("twoNodeFavoured", "favoured node",
            v => v.TwoNodeFavoured, (v, x) => v with { TwoNodeFavoured = x },
            f => f.TwoNodeFavoured, (f, x) => f.TwoNodeFavoured = x),
        s_quorum.Row("noQuorum", "no-quorum policy",
            v => v.NoQuorum, (v, x) => v with { NoQuorum = x }, f => f.NoQuorum, (f, x) => f.NoQuorum = x)
            with { Words = Words(NoQuorumPolicy.Freeze, NoQuorumPolicy.Stop) },
        s_quorum.Row("noQuorumStopAfter", "time without quorum before processes are removed from their groups",
            v => v.NoQuorumStopAfter, (v, x) => v with { NoQuorumStopAfter = x },
            f => f.NoQuorumStopAfterMs, (f, x) => f.NoQuorumStopAfterMs = x)
            with { Rule = (s, _) => SettingsRules.NoQuorumStopAfter(s) },

        s_fencing.Row("onDown", "action for a node that is down",
            v => v.OnDown, (v, x) => v with { OnDown = x }, f => f.OnDown, (f, x) => f.OnDown = x)
            with { Words = Words(FenceKind.Off, FenceKind.Reboot) },
        s_fencing.Row("attemptDeadline", "fence attempt deadline",
            v => v.AttemptDeadline, (v, x) => v with { AttemptDeadline = x },
            f => f.AttemptDeadlineMs, (f, x) => f.AttemptDeadlineMs = x)
            with { IsPositive = true, Rule = (s, _) => SettingsRules.AttemptDeadline(s) },
        s_fencing.Row("retryMin", "minimum pause between fence attempts",
            v => v.RetryMin, (v, x) => v with { RetryMin = x }, f => f.RetryMinMs, (f, x) => f.RetryMinMs = x)
            with { IsPositive = true, Rule = (s, _) => SettingsRules.RetryMin(s) },
        s_fencing.Row("retryMax", "maximum pause between fence attempts",
            v => v.RetryMax, (v, x) => v with { RetryMax = x }, f => f.RetryMaxMs, (f, x) => f.RetryMaxMs = x)
            with { IsPositive = true },
        s_fencing.Row("attemptsMax", "failed fence attempts before an operator must decide",
            v => v.AttemptsMax, (v, x) => v with { AttemptsMax = x }, f => f.AttemptsMax, (f, x) => f.AttemptsMax = x)
            with { Min = 0, Max = 100_000, Level = FeatureLevels.Fencing },
        s_fencing.Row("windowMax", "fence operations in a window",
            v => v.WindowMax, (v, x) => v with { WindowMax = x }, f => f.WindowMax, (f, x) => f.WindowMax = x)
            with { Min = 1, Max = 100_000, Level = FeatureLevels.Fencing, IsGiven = s => s.Fencing.GivenWindowMax is not null },
        s_fencing.Row("tries", "tries of a fence action",
            v => v.Tries, (v, x) => v with { Tries = x }, f => f.Tries, (f, x) => f.Tries = x)
            with { Min = 1, Max = 20, Level = FeatureLevels.Fencing },
        s_fencing.Row("window", "window of the limit on automatic fencing",
            v => v.Window, (v, x) => v with { Window = x }, f => f.WindowMs, (f, x) => f.WindowMs = x)
            with { IsPositive = true, Min = 1000, Max = DayMs, Level = FeatureLevels.Fencing },
        s_fencing.Row("probeEvery", "time between probes of a fencing path",
            v => v.ProbeEvery, (v, x) => v with { ProbeEvery = x }, f => f.ProbeEveryMs, (f, x) => f.ProbeEveryMs = x)
            with { IsPositive = true, Min = 1000, Max = DayMs, Level = FeatureLevels.Fencing },
        s_fencing.Row("rebootsMax", "automatic reboots of one node in a row",
            v => v.RebootsMax, (v, x) => v with { RebootsMax = x }, f => f.RebootsMax, (f, x) => f.RebootsMax = x)
            with { Min = 1, Max = 100_000, Level = FeatureLevels.Tolerance },
        s_fencing.Row("stableAfter", "time after which a rebooted node counts as stable",
            v => v.StableAfter, (v, x) => v with { StableAfter = x }, f => f.StableAfterMs, (f, x) => f.StableAfterMs = x)
            with { IsPositive = true, Min = 1000, Max = DayMs, Level = FeatureLevels.Tolerance },

        // No level, like the tolerance. The state never acts on it: a removal says itself whether it revokes.
        s_fencing.Row("revokeRemoved", "revocation of removed nodes",
            v => v.RevokeRemoved, (v, x) => v with { RevokeRemoved = x }, f => f.RevokeRemoved, (f, x) => f.RevokeRemoved = x),

        s_groups.Row("ackDeadline", "acknowledgement deadline",
            v => v.AckDeadline, (v, x) => v with { AckDeadline = x }, f => f.AckDeadlineMs, (f, x) => f.AckDeadlineMs = x)
            with { Rule = (s, _) => SettingsRules.AckDeadline(s) },
        s_groups.Row("lateMember", "action for a late member",
            v => v.LateMember, (v, x) => v with { LateMember = x }, f => f.LateMember, (f, x) => f.LateMember = x)
            with { Words = Words(LateMember.Expel, LateMember.Fence) },

        // No level, like the tolerance, and so no bounds: older builds keep the field unread, and the state never acts on it.
        s_groups.Row("killAfter", "time after which a process at fault is ended",
            v => v.KillAfter, (v, x) => v with { KillAfter = x }, f => f.KillAfterMs, (f, x) => f.KillAfterMs = x)
            with { IsZeroUnlessStored = true },

        s_limits.Row("eventsRetained", "events retained",
            v => v.EventsRetained, (v, x) => v with { EventsRetained = x },
            f => f.EventsRetained, (f, x) => f.EventsRetained = x)
            with { Min = 1000, Max = 1_000_000 },
        s_limits.Row("operationsRetained", "fence operations retained",
            v => v.OperationsRetained, (v, x) => v with { OperationsRetained = x },
            f => f.OperationsRetained, (f, x) => f.OperationsRetained = x)
            with { Min = 100, Max = 100_000 },
    ];

    /// <summary>The feature level that a change to these settings needs.</summary>
    internal static uint LevelOf(Settings form) => Math.Max(
        ClusterSettings.LevelOf(form.Timing?.Profile),
        Rows.Max(row => row.GetStored(form) is null ? FeatureLevels.Membership : row.Level));

    private static (string, object)[] Words(params Enum[] values) =>
        [.. values.Select(value => (JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()), (object)value))];
}
