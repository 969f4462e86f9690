using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// An operator changes the cluster's timing, from whatever node: leases become longer and shorter, and clocks are trusted more or less, while nodes apply it
/// at different moments. Sometimes the
/// change was made from settings that are not the newest any more, or breaks the rules.
/// </summary>
internal sealed class SettingsTurn : MembershipFault
{
    private static readonly MembershipTiming s_patient = MembershipTiming.Lan with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(500),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(800),
        Lease = TimeSpan.FromMilliseconds(1_500),
    };

    /// <summary>The greatest bound on the ratio of clock rates that is ever in force; the least is the default, which the clocks of a world keep to.</summary>
    public const double GreatestRateBound = 1.25;

    public override string Name => "settings-turn";

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = random.Pick(world.Members);
        if (machine.Daemon is not Daemon daemon)
        {
            return;
        }

        ClusterSettings present = daemon.Core.Settings;
        ClusterSettings next = present with { Timing = Draw(random) with { StartupGrace = world.Plan.Timing.StartupGrace } };
        if (world.Plan.HasTolerance && random.Chance(0.85))
        {
            next = next with { Timing = next.Timing with { Tolerance = TolerancePlan.Draw(random, world.Plan.Class) } };
        }

        daemon.Submit(
            new Command
            {
                RequiredLevel = FeatureLevels.Membership,
                SettingsChange = new SettingsChange { BasedOn = daemon.Core.State.Settings.Version, Settings = next.ToSettings(), Who = "operator" },
            },
            outcome => world.Trace.Line(machine.Number, $"lease of {next.Timing.Lease.TotalMilliseconds:F0} ms, clock-rate bound {next.Timing.ClockRateBound}: {outcome.Code} {outcome.Detail}"));
    }

    // The longest lease and patience leave room for the groups' deadline (SettingsRules).
    private static MembershipTiming Draw(RandomStream random)
    {
        MembershipTiming profile = random.Pick([MembershipTiming.Lan, MembershipTiming.Fast, s_patient]);
        profile = random.Chance(0.3) ? profile with { ClockRateBound = GreatestRateBound } : profile;
        double longestMs = profile.ClockRateBound == GreatestRateBound ? 1_750 : 1_950;
        return random.Chance(0.4) ? profile : profile with { Lease = TimeSpan.FromMilliseconds(random.Between(150, longestMs)) };
    }
}
