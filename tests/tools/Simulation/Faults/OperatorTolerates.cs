using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator asks for a node to be fenced unless that has just been done: since a position in the log.</summary>
internal sealed class OperatorTolerates : MembershipFault
{
    public override string Name => "operator-tolerates";

    protected override void Strike(World world, RandomStream random)
    {
        if (random.Pick(world.Members).Daemon is not Daemon daemon || daemon.Core.State.FeatureLevel < FeatureLevels.Fencing)
        {
            return;
        }

        // Whom it was done to lately, if there is one: the answer is then a matter of where it stands in the log.
        ClusterState state = daemon.Core.State;
        FenceOperation? recent = state.Operations.LastOrDefault(operation => operation.Phase == FencePhase.Closed && operation.Kind != FenceKind.On);
        Machine target = recent is not null && random.Chance(0.8) ? world.MachineOf(recent.Node.Value) : random.Pick(world.Members);
        ulong since = state.AppliedIndex.Value + 1 - (ulong)random.Below(3);
        FenceOpen open = new()
        {
            Node = target.Id.Value,
            Kind = recent?.Kind ?? FenceKind.Off,
            Reason = Name,
            Requester = "operator",
            TolerateSinceIndex = since,
        };
        daemon.Submit(new Command { FenceOpen = open }, outcome =>
        {
            world.Trace.Line(target.Number, $"operator's request to fence unless done since {since}: {outcome.Code} {outcome.Detail}");
            FenceOperation? answer = outcome.Accepted ? daemon.Core.State.FindOperation(new OperationId(outcome.Id)) : null;
            if (answer is { Phase: FencePhase.Closed } && answer.ClosedIndex.Value < since)
            {
                throw new ViolationException("tolerance", $"a request that looks back to {since} was answered by {answer.Id}, which ended at {answer.ClosedIndex}");
            }
        });
    }
}
