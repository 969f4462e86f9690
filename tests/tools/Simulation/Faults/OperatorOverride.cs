using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator lets an operation go on that is held back.</summary>
internal sealed class OperatorOverride : MembershipFault
{
    public override string Name => "operator-override";

    public override double Rarity => 0.5;

    /// <summary>Lets the oldest operation go on that waits for that.</summary>
    public static void LetGoOn(World world, Daemon daemon)
    {
        // The override for a running node may be refused for the quorum until the silent ones are back.
        ClusterState state = daemon.Core.State;
        if (state.OpenOperations.Concat(state.DeferredOperations).FirstOrDefault(
            operation => operation.Hold is HoldCause.Window or HoldCause.Attempts or HoldCause.Repeat) is { } held)
        {
            daemon.Submit(
                new Command { FenceOverride = new FenceOverride { Operation = held.Id.Value, Who = "operator", Reason = "the room burns" } },
                outcome => world.Trace.Line(daemon.Machine.Number, $"operator's override of {held.Id}: {outcome.Code} {outcome.Detail}"));
        }
    }

    protected override void Strike(World world, RandomStream random)
    {
        if (random.Pick(world.Members).Daemon is Daemon daemon)
        {
            LetGoOn(world, daemon);
        }
    }
}
