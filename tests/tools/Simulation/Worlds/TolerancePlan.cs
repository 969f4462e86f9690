using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Worlds;

/// <summary>What a seed decides about the tolerance. Drawn apart, so that other seeds keep their draws.</summary>
internal static class TolerancePlan
{
    /// <summary>The longest tolerance beside ordinary faults, many of which must outlast it.</summary>
    public static readonly TimeSpan MaxAmongFaults = TimeSpan.FromSeconds(3);

    public static TimeSpan Draw(RandomStream random, SeedClass kind) => kind == SeedClass.Disturbances
        ? TimeSpan.FromMilliseconds(2_000 + random.Below(4_000))
        : MaxAmongFaults - TimeSpan.FromMilliseconds(random.Below(2_700));

    public static MembershipTiming Apply(MembershipTiming timing, ulong seed, SeedClass kind)
    {
        TimeSpan tolerance = Draw(new RandomStream(seed * 0xD6E8FEB86659FD93UL), kind);

        // As in the profiles, a latecomer has more than the tolerance.
        TimeSpan grace = kind == SeedClass.Disturbances ? timing.StartupGrace + tolerance : timing.StartupGrace;
        return timing with { Tolerance = tolerance, StartupGrace = grace };
    }

    /// <summary>Beside ordinary faults the limit on reboots binds often. Single disturbances meet no limit by chance.</summary>
    public static FencePolicy Apply(FencePolicy policy, ulong seed, SeedClass kind)
    {
        RandomStream random = new(seed * 0xCA5A826395121157UL);
        return kind == SeedClass.Disturbances
            ? policy with { OnDown = FenceKind.Reboot, AttemptsMax = 0, WindowMax = 1_000, RebootsMax = 1_000 }
            : policy with { RebootsMax = 1 + random.Below(3), StableAfter = TimeSpan.FromSeconds(random.Pick([3, 10, 1_800])) };
    }

    /// <summary>The one that a world begins with, by which a mutant chooses its seeds.</summary>
    public static Disturbance FirstIn(SeedPlan plan) => new RandomStream(plan.Seed * 0x8CB92BA72F3D8DD7UL).Pick(AllIn(plan));

    /// <summary>Whether the daemons run in pods. Chosen by seed number, so that other worlds keep their draws.</summary>
    public static bool HasKubelets(SeedPlan plan) => plan.Seed % 34 == 15
        && plan is { Class: SeedClass.Disturbances, HasSessions: false, Watchdog: null, Quorum.NoQuorum: NoQuorumPolicy.Freeze };

    /// <summary>Whether those pods are replaced, on machines with a workload. Chosen in the same way.</summary>
    public static bool HasRollouts(SeedPlan plan) => plan.Seed % 5 == 0 && HasKubelets(plan)
        && plan is { NodeCount: > 2, HasLocks: false, HasKernels: false, Mishap: Mishap.None };

    /// <summary>Those whose outcome is promised in a world.</summary>
    public static List<Disturbance> AllIn(SeedPlan plan)
    {
        if (HasRollouts(plan))
        {
            return [Disturbance.Rollout];
        }

        if (HasKubelets(plan))
        {
            Disturbance last = plan.Quorum.TwoNode ? Disturbance.Cut : Disturbance.PodGone;
            return [Disturbance.PodAway, Disturbance.FailureWithoutPod, Disturbance.Hang, Disturbance.PowerOff, last];
        }

        // A watchdog resets a machine whose daemon has crashed, or has had no lease for longer than the tolerance.
        bool isUnguarded = plan.Watchdog is null;
        bool waitsForQuorum = isUnguarded && plan.Quorum.NoQuorum == NoQuorumPolicy.Freeze;

        // Chosen by seed number, so that other worlds keep their draws. Both ends of a real lock link notice a one-way cut.
        bool cutsMembers = plan.Seed % 16 == 9 && isUnguarded && plan is { NodeCount: > 2, MembersReport: true };
        return [.. Enum.GetValues<Disturbance>().Where(each => each switch
        {
            Disturbance.BriefMemberCut or Disturbance.LastingMemberCut or Disturbance.SiteCut => cutsMembers,
            Disturbance.OneSidedMemberCut => cutsMembers && !plan.HasLocks,
            Disturbance.PodAway or Disturbance.FailureWithoutPod or Disturbance.PodGone or Disturbance.Rollout => false,
            _ when cutsMembers => false,
            Disturbance.Crash or Disturbance.UnearnedOff or Disturbance.RebootLoop => isUnguarded,
            Disturbance.PowerOff or Disturbance.PausedReadsOff => plan.Watchdog is not { IsAlone: true },
            Disturbance.TwoPauses or Disturbance.Maintenance => waitsForQuorum,
            Disturbance.Outage or Disturbance.SlowElection => waitsForQuorum && !plan.Quorum.TwoNode,
            Disturbance.Intervention or Disturbance.UnfencedHang or Disturbance.LateReturn => isUnguarded && !plan.Quorum.TwoNode,
            Disturbance.OneSupplyOff => plan.Devices.HasTwoSupplies,
            Disturbance.FenceRace => plan.Quorum.TwoNode && !plan.Devices.SharesLinks,
            _ => true,
        })];
    }
}
