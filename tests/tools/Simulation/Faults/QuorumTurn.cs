using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator changes how many are to vote, or whether fenced voters that stay away are demoted.</summary>
internal sealed class QuorumTurn : MembershipFault
{
    public override string Name => "quorum-turn";

    public override double Rarity => 1.5;

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = random.Pick(world.Members);
        if (machine.Daemon is not Daemon daemon)
        {
            return;
        }

        ClusterSettings present = daemon.Core.Settings;
        QuorumPolicy quorum = random.Chance(0.6)
            ? present.Quorum with { VotersWanted = random.Pick([2, 3, 4, 5, 7]) }
            : present.Quorum with { LastManStanding = !present.Quorum.LastManStanding };
        daemon.Submit(
            new Command
            {
                RequiredLevel = FeatureLevels.Membership,
                SettingsChange = new SettingsChange
                {
                    BasedOn = daemon.Core.State.Settings.Version,
                    Settings = (present with { Quorum = quorum }).ToSettings(),
                    Who = "operator",
                },
            },
            outcome => world.Trace.Line(machine.Number, $"{quorum.VotersWanted} voters wanted: {outcome.Code} {outcome.Detail}"));
    }
}
