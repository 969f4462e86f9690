using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The settings of the whole cluster.</summary>
internal sealed class SettingsTable(StateContext context)
{
    public SettingsRecord Current { get; private set; } = SettingsRecord.None;

    public ClusterSettings Values => Current.Values;

    /// <summary>
    /// The longest that a leader of any version so far waits for the end of a lease. A node that was given the state instead of
    /// the changes that made it goes by this: it does not know which of them it missed just now.
    /// </summary>
    public TimeSpan LongestLeaseBound { get; private set; }

    public void Use(SettingsRecord settings)
    {
        Current = settings;
        TimeSpan bound = settings.Values.Timing.LeaseBound;
        LongestLeaseBound = bound > LongestLeaseBound ? bound : LongestLeaseBound;
        context.Events.Capacity = settings.Values.Limits.EventsRetained;
    }

    public SavedSettings? Save() => Current.Version == 0 ? null : new SavedSettings
    {
        Version = Current.Version,
        Settings = Current.Given,
        Who = Current.Who,
        ChangedAtUnixMs = Current.ChangedAtUnixMs,
        LongestLeaseBoundMs = (long)Math.Ceiling(LongestLeaseBound.TotalMilliseconds),
    };

    public void Restore(SavedSettings? saved)
    {
        LongestLeaseBound = TimeSpan.FromMilliseconds(saved?.LongestLeaseBoundMs ?? 0);
        Current = saved is null
            ? SettingsRecord.None
            : new SettingsRecord(
                saved.Version, SettingsForms.Read(saved.Settings), saved.Settings, saved.Who, saved.ChangedAtUnixMs);
        context.Events.Capacity = Current.Values.Limits.EventsRetained;
    }
}
