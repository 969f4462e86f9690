using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Checks a change of the settings, and puts it into force.</summary>
internal sealed class SettingsChanges(
    StateContext context, SettingsTable settings, NodeTable nodes, FenceLedger ledger, FenceKeys keys, WatchdogRules watchdogs)
{
    public CommandOutcome Change(SettingsChange change)
    {
        if (change.BasedOn != settings.Current.Version)
        {
            string present = settings.Current.Version == 0
                ? "they were never changed (version 0)"
                : $"version {settings.Current.Version}, by {settings.Current.Who}, is in force";
            return context.Refused(
                OutcomeCode.Conflict,
                $"the change of the settings is based on version {change.BasedOn}, but {present}; read them and try again");
        }

        if (change.Who.Length == 0 || change.Settings is null)
        {
            return context.Refused(
                OutcomeCode.Malformed, "a change of the settings needs the settings and the requester's name; give both");
        }

        IReadOnlyList<string> problems = SettingsRules.Validate(change.Settings, context.FeatureLevel);
        if (problems.Count > 0)
        {
            return context.Refused(OutcomeCode.Malformed, $"the settings conflict: {string.Join("; ", problems)}");
        }

        NodeId favoured = new(change.Settings.Quorum?.TwoNodeFavoured ?? 0);
        // One that was favoured and has been removed since must not stand in the way of other changes.
        if (!favoured.IsNone && favoured != settings.Values.Quorum.TwoNodeFavoured && nodes.Find(favoured) is null)
        {
            return nodes.RefuseUnknown(favoured.Value);
        }

        ClusterSettings wanted = ClusterSettings.From(change.Settings);
        if (EngineRules.RefusalOf(context.Engine, wanted.Quorum, nodes.All.Count) is { } lack)
        {
            return context.Refused(OutcomeCode.Unsupported, $"the settings can't be used: {lack}");
        }

        if (watchdogs.RefuseToResetBoth(wanted) is { } reset)
        {
            return reset;
        }

        SettingsRecord next = new(settings.Current.Version + 1, wanted, change.Settings.Clone(), change.Who, context.AtUnixMs);
        settings.Use(next);
        ledger.Trim();
        keys.Trim();
        context.Emit(new ClusterEvent
        {
            SettingsChanged = new SettingsChangedEvent { Version = next.Version, Settings = next.Given, Who = next.Who },
        });
        return context.Accepted(next.Version);
    }
}
