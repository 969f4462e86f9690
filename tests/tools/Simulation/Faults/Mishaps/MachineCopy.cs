using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// A clone of a running machine asks again and again to replace the original's incarnation. Only its joins are simulated: it
/// takes
/// no part in consensus.
/// </summary>
/// <param name="world">The world.</param>
/// <param name="original">The machine that was cloned.</param>
/// <param name="through">The daemon that passes the joins on.</param>
/// <param name="isExact">Whether it has the original's UUID too, or only its serial number.</param>
internal sealed class MachineCopy(World world, Machine original, Daemon through, bool isExact)
{
    /// <summary>How checkers recognize an incarnation that a copy began.</summary>
    public const string ApiUrl = "http://copy";

    private const uint SpareMachineNumber = 999;

    private readonly Incarnation _replaces = original.Daemon!.Core.Incarnation;

    public void Start()
    {
        if (world.Healing
            || !through.Alive
            || through.Core.State.FindNode(original.Id) is not { State: NodeLifeState.Up or NodeLifeState.Down } node
            || node.Incarnation != _replaces)
        {
            return;
        }

        NodeJoin join = new()
        {
            Node = original.Id.Value,
            Name = original.Name,
            Nonce = ~world.Seed,
            BootId = $"{original.Name}-copy",
            ApiUrl = ApiUrl,
            Replaces = _replaces.Value,
            FeatureLevel = FeatureLevels.Understood,
            Identities = { isExact ? original.Identities : MishapPlan.IdentitiesOf(world.Plan, SpareMachineNumber) },
        };
        through.Submit(
            new Command { NodeJoin = join },
            outcome => world.Trace.Line(original.Number, $"a copy asks to join: {outcome.Code} {outcome.Detail}"));
        world.After(SimTime.Ms(300), Start);
    }
}
