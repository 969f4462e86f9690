using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Server.Settings;

/// <summary>The settings in a daemon's file. They count only at bootstrap, so others may be in force. Pure.</summary>
/// <param name="File">The file, as messages name it.</param>
/// <param name="Values">Its settings, with the defaults filled in.</param>
/// <param name="Lines">The line of each setting that it names, by the API's key.</param>
internal sealed record FileSettings(string File, ClusterSettings Values, IReadOnlyDictionary<string, long> Lines)
{
    /// <summary>The log holds the clock-rate bound rounded up to this.</summary>
    private const double RatioStep = 0.001;

    public static FileSettings None { get; } = new("", ClusterSettings.Default, new Dictionary<string, long>());

    /// <summary>The settings that the file names and the cluster has otherwise, in the order of the file.</summary>
    public IReadOnlyList<SettingDifference> Differences(SettingsView view, NodeNumbers nodes)
    {
        if (view.Version == 0)
        {
            return [];
        }

        // As the cluster would store them: two-node mode implies waiting for all, and equal timing needs no other profile.
        string profile = view.Given.Timing?.Profile ?? "";
        double bound = view.Values.Timing.ClockRateBound;
        ClusterSettings own = Values with
        {
            Quorum = Values.Quorum with { WaitForAll = Values.Quorum.WaitForAll || Values.Quorum.TwoNode },
            Timing = Math.Abs(bound - Values.Timing.ClockRateBound) < 1.5 * RatioStep
                ? Values.Timing with { ClockRateBound = bound }
                : Values.Timing,
        };
        bool isSameTiming = own.Timing with { Tolerance = view.Values.Timing.Tolerance } == view.Values.Timing;
        string ownProfile = isSameTiming ? profile : own.ToSettings().Timing.Profile;
        return
        [
            .. from change in SettingsKeys.Differences(
                   SettingsMap.Values(own, ownProfile, nodes), SettingsMap.Values(view.Values, profile, nodes))
               where Lines.ContainsKey(change.Key) && change.From is not null
               orderby Lines[change.Key]
               select new SettingDifference(
                   change.Key, change.From!, change.To is "" ? null : change.To, $"{File}:{Lines[change.Key]}"),
        ];
    }

    /// <summary>The key whose default would end a problem of <see cref="SettingsRules"/>; null if no single one would.</summary>
    public string? CauseOf(string problem, NodeNumbers nodes)
    {
        SettingsValues given = SettingsMap.Given(Values.ToSettings(), nodes);
        int problems = SettingsRules.Validate(Values).Count;
        return Lines.Keys.LastOrDefault(key =>
            SettingsRules.Validate(SettingsMap.Form(SettingsKeys.Without(given, [key], out _), nodes)) is var left
            && left.Count < problems
            && !left.Contains(problem));
    }
}
