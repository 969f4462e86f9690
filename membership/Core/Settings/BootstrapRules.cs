using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A new cluster has its rules from its first lease. Every log begins at <see cref="FeatureLevels.First"/>, which knows neither
/// settings nor wait-for-all. So no lease is granted and no node is declared down until the log holds the raise to
/// <see cref="FeatureLevels.Baseline"/> (<see cref="FeatureSteward"/>) and the first settings (<see cref="SettingsSteward"/>).
/// </summary>
internal sealed class BootstrapRules(MembershipOptions options, SettingsInForce settings, ClusterState state)
{
    private readonly uint _settingsLevel = FeatureLevels.NeededBy(
        new Command { SettingsChange = new SettingsChange { Settings = settings.Configured.ToSettings() } });

    private bool _wereRefused;

    /// <summary>
    /// Whether the first settings, which follow the raise, are still to come. Settings that an old member or a refusal keeps out
    /// of the log are not waited for: each node then goes by its own configuration.
    /// </summary>
    public bool ArePending
    {
        get
        {
            bool arePending = state.Settings.Version == 0 && !_wereRefused && state.CanReach(_settingsLevel);
            if (Mutants.IsOn(options.Mutations, MembershipMutations.GrantBeforeRules))
            {
                arePending = false;
            }

            return arePending;
        }
    }

    /// <summary>Whether the cluster's level is high enough for the first settings.</summary>
    public bool MayPropose => state.FeatureLevel >= _settingsLevel;

    /// <summary>Takes a command that was just applied.</summary>
    public void Applied(Command command, CommandOutcome outcome) =>
        _wereRefused |= command is { Request: 0, SettingsChange.BasedOn: 0 } && !outcome.Accepted;

    /// <summary>
    /// Whether a request is kept on this node for now: the cluster will reach its level without an upgrade, or it would overtake
    /// the first settings, which also say which nodes are arbiters and may join no group.
    /// </summary>
    /// <param name="command">The request.</param>
    /// <param name="hadLease">Whether this incarnation has had a lease: leaders of 0.7.0 and before grant one early.</param>
    public bool HoldsBack(Command command, bool hadLease)
    {
        uint needed = Math.Max(command.RequiredLevel, FeatureLevels.NeededBy(command));
        bool followsSettings = command.KindCase is Command.KindOneofCase.GroupJoin or Command.KindOneofCase.SettingsChange;
        return (needed > state.FeatureLevel && state.CanReach(needed)) || (followsSettings && !hadLease && ArePending);
    }
}
