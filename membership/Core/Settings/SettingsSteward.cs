using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// Gives the cluster its first settings: what the leader was configured with, as soon as the cluster can have any. Before them, which founders are arbiters, so that this is
/// settled when the settings are there. From then on only commands change both, and what the daemons' files say of them is not looked at.
/// </summary>
internal sealed class SettingsSteward(
    MembershipOptions options, ClusterState state, SettingsInForce settings, DutyLog log, LeaseGrantor grantor,
    BootstrapRules rules)
{
    private static readonly TimeSpan s_proposeAgain = TimeSpan.FromSeconds(1);
    private MonotonicTime _proposeAgainAt = MonotonicTime.DistantPast;

    public void Tick(MonotonicTime now, long wallClockMs)
    {
        // Until all nodes understand what is configured here, each goes by its own configuration.
        if (state.Settings.Version != 0 || !rules.MayPropose || now < _proposeAgainAt || !grantor.MayGrant(now))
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
        _proposeAgainAt = now + s_proposeAgain;
        foreach (NodeId id in options.Arbiters)
        {
            if (state.FindNode(id) is { IsFounder: true, IsArbiter: false } node)
            {
                Propose(new Command { NodeConfigure = new NodeConfigure { Node = node.Id.Value, Who = first.SettingsChange.Who, Arbiter = true } }, now, wallClockMs);
            }
        }

        Propose(first, now, wallClockMs);
    }

    private void Propose(Command command, MonotonicTime now, long wallClockMs)
    {
        command.AtUnixMs = wallClockMs;
        command.Proposer = options.Self.Value;
        command.RequiredLevel = FeatureLevels.NeededBy(command);
        log.TryPropose(command.ToByteArray(), now, out _);
    }
}
