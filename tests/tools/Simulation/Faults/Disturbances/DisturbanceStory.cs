using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>Lets one <see cref="Disturbance"/> after another happen, each to a cluster that is healthy again.</summary>
internal static class DisturbanceStory
{
    public static void Run(World world)
    {
        Stage stage = new(world);
        PodAbsences pods = new(world, stage);
        stage.Settle();
        Disturbance next = TolerancePlan.FirstIn(world.Plan);
        do
        {
            Machine victim = Victim.Any(world, stage.Random);
            world.Trace.Line(victim.Number, $"disturbance {next}");
            StepOf(next, new Silences(world, stage), new Failures(world, stage), new MemberCuts(world, stage), pods)(victim);
            stage.Settle();

            // A node that is silent for most of the time would be flapping.
            stage.Wait(stage.Tolerance / 2);
            stage.Settle();
            next = stage.Random.Pick(TolerancePlan.AllIn(world.Plan));
        }
        while (world.Now < world.FaultsEnd);
    }

    private static Action<Machine> StepOf(
        Disturbance kind, Silences silences, Failures failures, MemberCuts cuts, PodAbsences pods) => kind switch
        {
            Disturbance.Pause => silences.Pause,
            Disturbance.Cut => silences.Cut,
            Disturbance.Crash => silences.Crash,
            Disturbance.TwoPauses => silences.TwoPauses,
            Disturbance.Series => silences.Series,
            Disturbance.Outage => silences.Outage,
            Disturbance.Maintenance => silences.Maintenance,
            Disturbance.PausedReadsOff => silences.PausedReadsOff,
            Disturbance.UnearnedOff => silences.UnearnedOff,
            Disturbance.OneSupplyOff => silences.OneSupplyOff,
            Disturbance.Change => silences.Change,
            Disturbance.PowerOff => failures.PowerOff,
            Disturbance.Hang => failures.Hang,
            Disturbance.UnfencedHang => failures.UnfencedHang,
            Disturbance.Flapping => failures.Flapping,
            Disturbance.Intervention => failures.Intervention,
            Disturbance.FenceRace => failures.FenceRace,
            Disturbance.RebootLoop => failures.RebootLoop,
            Disturbance.SlowElection => _ => failures.SlowElection(),
            Disturbance.LateReturn => _ => failures.LateReturn(),
            Disturbance.BriefMemberCut => cuts.Brief,
            Disturbance.OneSidedMemberCut => cuts.OneSided,
            Disturbance.LastingMemberCut => witness => cuts.Lasting(witness, cutsDaemons: false),
            Disturbance.SiteCut => witness => cuts.Lasting(witness, cutsDaemons: true),
            Disturbance.PodAway => pods.Away,
            Disturbance.FailureWithoutPod => pods.Failure,
            Disturbance.PodGone => pods.Gone,
            Disturbance.Rollout => pods.Rollout,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };
}
