using System.Globalization;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Between <see cref="ClusterSettings"/> and the form that stands in the log, in which what is 0 or absent means the default.</summary>
internal static class SettingsForms
{
    /// <summary>Fills in the defaults, and checks nothing: a profile that does not exist counts as <c>lan</c>.</summary>
    public static ClusterSettings Read(Settings form) => WithImplied(
        SettingTable.Rows.Aggregate(DefaultsOf(form.Timing?.Profile ?? ""), (settings, row) => row.Read(form, settings)));

    public static MembershipTiming Read(TimingSettings form) => Read(new Settings { Timing = form }).Timing;

    /// <summary>Older releases refuse the name <c>vm</c>, so it is not chosen for settings that one of their files can give.</summary>
    public static Settings Of(ClusterSettings settings) => ClusterSettings.Profiles
        .Where(profile => profile != "vm" || settings.Timing.Tolerance > ClusterSettings.ToleranceOf("wan"))
        .Select(profile => Of(WithImplied(settings), profile))
        .MinBy(form => form.CalculateSize())!;

    public static TimingSettings Of(MembershipTiming timing) => Of(ClusterSettings.Default with { Timing = timing }).Timing;

    /// <summary>A duration for people.</summary>
    public static string Ms(TimeSpan span) => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMilliseconds:0.###} ms");

    private static Settings Of(ClusterSettings settings, string profile)
    {
        ClusterSettings defaults = DefaultsOf(profile);
        Settings form = new() { Timing = new TimingSettings { Profile = profile } };
        foreach (SettingRow row in SettingTable.Rows)
        {
            row.Write(form, settings, defaults);
        }

        return form;
    }

    private static ClusterSettings DefaultsOf(string profile) =>
        ClusterSettings.Default with { Timing = ClusterSettings.TimingOf(profile) ?? MembershipTiming.Lan };

    private static ClusterSettings WithImplied(ClusterSettings settings) =>
        settings.Quorum.TwoNode ? settings with { Quorum = settings.Quorum with { WaitForAll = true } } : settings;
}
