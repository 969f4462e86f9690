using Cluster.Api.Contract;
using Cluster.Membership;
using Form = Cluster.Membership.Protocol.Settings;

namespace Cluster.Api.Server.Settings;

/// <summary>
/// The log holds the tolerance itself, and not through the profile. This makes it follow the profile as other values do, except
/// that no request of an older release gives one to a cluster that has none. Pure.
/// </summary>
internal static class ToleranceChange
{
    /// <summary>Sets the tolerance of <paramref name="wanted"/>, where the request implies one.</summary>
    public static void FollowProfile(SettingsChangeRequest request, Form before, Form wanted)
    {
        uint present = ToleranceOf(before);
        bool follows = request.Reset?.Any(key => SettingsKeys.Canonical(key) == "timing.toleranceMs") == true
            || (present == 0
                ? request.Set?.Timing?.Profile == "vm"
                : present == DefaultOf(before) || ToleranceOf(wanted) == 0);
        if (follows && request.Set?.Timing?.ToleranceMs is null)
        {
            (wanted.Timing ??= new()).ToleranceMs = DefaultOf(wanted);
        }
    }

    /// <summary>A first tolerance would have no effect beside an older release, so it is refused there.</summary>
    public static uint LevelOf(Form before, Form wanted) =>
        ToleranceOf(before) == 0 && ToleranceOf(wanted) > 0 ? FeatureLevels.Tolerance : 0;

    private static uint ToleranceOf(Form form) => form.Timing?.ToleranceMs ?? 0;

    private static uint DefaultOf(Form form) => (uint)ClusterSettings.ToleranceOf(form.Timing?.Profile ?? "").TotalMilliseconds;
}
