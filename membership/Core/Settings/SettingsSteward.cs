using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Gives the cluster its first settings: what the leader was configured with, as soon as the cluster can have any. Before them, which founders are arbiters, so that this is
/// settled when the settings are there. From then on only commands change both, and what the daemons' files say of them is not looked at.
/// </summary>
internal sealed class SettingsSteward(
    MembershipOptions options, ClusterState state, SettingsInForce settings, DutyLog log, LeaseGrantor grantor,
    BootstrapRules rules) : IDuty
{
    private readonly Proposal _proposal = new(log);

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // Until all nodes understand what is configured here, each goes by its own configuration.
        if (state.Settings.Version != 0 || !rules.MayPropose || !_proposal.IsDue(now) || !grantor.MayGrant(now))
        {
            return;
        }

        Command first = new()
        {
            SettingsChange = new SettingsChange
            {
                BasedOn = 0,
                Settings = settings.Configured.ToSettings(),
                Who = $"configuration of {state.FindNode(options.Self)?.Name ?? options.Self.ToString()}",
            },
        };

        // One behind the other: who is an arbiter is settled when the settings are there.
        foreach (NodeId id in options.Arbiters)
        {
            if (state.FindNode(id) is { IsFounder: true, IsArbiter: false } node)
            {
                Propose(new Command { NodeConfigure = new NodeConfigure { Node = node.Id.Value, Who = first.SettingsChange.Who, Arbiter = true } }, now);
            }
        }

        Propose(first, now);
    }

    private void Propose(Command command, MonotonicTime now)
    {
        command.RequiredLevel = FeatureLevels.NeededBy(command);
        _proposal.Propose(command, now);
    }
}
