using Cluster.Membership.Protocol;
using static Cluster.Membership.SettingsForms;

namespace Cluster.Membership;

/// <summary>
/// What settings must fulfil, all of them together. Pure: the same answer on every node, and before a change is proposed.
/// </summary>
public static class SettingsRules
{
    /// <summary>All that is wrong with the settings, each with its arithmetic; empty when nothing is.</summary>
    public static IReadOnlyList<string> Validate(Settings settings) => Validate(settings, FeatureLevels.Understood);

    /// <summary>The same as every build of a feature level judges them.</summary>
    internal static IReadOnlyList<string> Validate(Settings settings, uint level)
    {
        List<string> problems = [];
        CheckWords(settings, problems);
        Check(SettingsForms.Read(settings), level, problems);
        return problems;
    }

    /// <inheritdoc cref="Validate(Settings)"/>
    public static IReadOnlyList<string> Validate(ClusterSettings settings)
    {
        List<string> problems = [];
        Check(settings, FeatureLevels.Understood, problems);
        return problems;
    }

    internal static string? LastManStandingWindow(ClusterSettings settings) =>
        OutlastsDetection(settings.Quorum.LastManStandingWindow, settings.Timing);

    // Both sides notice a cut within this time of each other; a shorter delay would favour neither.
    internal static string? TwoNodeDelay(ClusterSettings settings) =>
        settings.Quorum.TwoNode ? OutlastsDetection(settings.Quorum.TwoNodeDelay, settings.Timing) : null;

    internal static string? TwoNodePriority(ClusterSettings settings, uint level) =>
        settings.Quorum.TwoNodePriority is { Length: > 0 } label && !NodeRules.IsLabelKey(label, level)
            ? $"is not a valid label name; a label has {NodeRules.LabelKeyRuleAt(level)}"
            : null;

    // A mere change of the leader must not remove any process from its groups.
    internal static string? NoQuorumStopAfter(ClusterSettings settings) => AtLeast(
        settings.Quorum.NoQuorumStopAfter,
        2 * settings.Timing.ElectionTimeoutMax,
        $"2 × maximum election timeout {Ms(settings.Timing.ElectionTimeoutMax)}");

    internal static string? AttemptDeadline(ClusterSettings settings) =>
        settings.Fencing.AttemptDeadline <= TimeSpan.Zero ? "must be positive" : null;

    internal static string? RetryMin(ClusterSettings settings) =>
        settings.Fencing.RetryMin <= TimeSpan.Zero || settings.Fencing.RetryMin > settings.Fencing.RetryMax
            ? $"must be positive and at most the maximum, {Ms(settings.Fencing.RetryMax)}"
            : null;

    // A member of a node that is dead must be taken for that, not for a slow one.
    internal static string? AckDeadline(ClusterSettings settings) =>
        AtLeast(settings.Groups.AckDeadline, 2 * TimingRules.Detection(settings.Timing), $"2 × {DetectionOf(settings.Timing)}");

    private static void CheckWords(Settings settings, List<string> problems)
    {
        string profile = settings.Timing?.Profile ?? "";
        if (ClusterSettings.TimingOf(profile) is null)
        {
            problems.Add($"there is no profile '{profile}'; choose one of {string.Join(", ", ClusterSettings.Profiles)}");
        }

        foreach (SettingRow row in SettingTable.Rows)
        {
            if (row.GetStored(settings) is Enum value && !row.Words.Any(word => word.Value.Equals(value)))
            {
                problems.Add(value is FenceKind.On
                    ? $"{row.Title}: 'on' does not stop a node; choose off or reboot"
                    : $"{row.Title}: this release does not support the value {value:D}");
            }
        }
    }

    private static void Check(ClusterSettings settings, uint level, List<string> problems)
    {
        TimingRules.Check(settings.Timing, problems);
        foreach (SettingRow row in SettingTable.Rows)
        {
            row.Check(settings, level, problems);
        }
    }

    private static string? OutlastsDetection(TimeSpan span, MembershipTiming timing) =>
        AtLeast(span, TimingRules.Detection(timing), DetectionOf(timing));

    private static string DetectionOf(MembershipTiming timing) =>
        $"(maximum election timeout {Ms(timing.ElectionTimeoutMax)} + lease {Ms(timing.Lease)} × clock-rate bound)";

    private static string? AtLeast(TimeSpan span, TimeSpan min, string arithmetic) =>
        span < min ? $"must be at least {arithmetic} = {Ms(min)}" : null;
}
