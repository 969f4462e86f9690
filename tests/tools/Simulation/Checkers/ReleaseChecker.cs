using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>Only a boot that has really ended is released, and a reboot's power-on waits for that or for its bound.</summary>
internal sealed class ReleaseChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<ulong, long> _owedSince = [];

    public override string Rule => "S10";

    /// <summary>A daemon acts on a release.</summary>
    public void Releasing(Daemon daemon, OwedRelease release)
    {
        FenceOperation operation = daemon.Core.State.FindOperation(release.Operation)!;
        Machine machine = World.MachineOf(operation.Node.Value);
        if (machine.IsOn && machine.BootId == release.BootId)
        {
            Fail($"{machine.Name} is released on {release.Evidence}, but its boot {release.BootId} still runs");
        }

        if (daemon.Core.State.FindNode(operation.Node)?.Incarnation != operation.Incarnation)
        {
            Fail($"{machine.Name} is released although it has rejoined");
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        if (clusterEvent.WorkloadRelease is { Step: ReleaseStepKind.Owed } owed)
        {
            _owedSince[owed.Operation] = World.Now;
        }
        else if (clusterEvent.WorkloadRelease is { Step: ReleaseStepKind.PodsDeleted } done)
        {
            _owedSince.Remove(done.Operation);
        }
        else if (clusterEvent.FenceAttemptStarted is { Action: AttemptAction.SwitchOn } on
            && _owedSince.TryGetValue(on.Operation, out long since)
            && World.Now - since < SimTime.Of(Orchestrator.ReleaseWait / World.Plan.Timing.ClockRateBound))
        {
            Fail($"{on.Name} is powered on {SimTime.Text(World.Now - since)} after the evidence, before its release");
        }
    }
}
