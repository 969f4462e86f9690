using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator changes what is kept of a node: what its vote counts, its labels, its addresses; or takes it into maintenance, or out of it.</summary>
internal sealed class NodeChange : MembershipFault
{
    public override string Name => "node-change";

    public override double Share => 0.7;

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = Victim.Any(world, random);
        NodeConfigure change = new() { Node = machine.Id.Value, Who = "operator" };
        switch (random.Below(5))
        {
            case 0 or 1:
                change.Votes = random.Pick<uint>([1, 1, 2, 3]);
                break;
            case 2 when world.Members.Count > world.Plan.Quorum.VotersWanted && !world.Plan.Quorum.TwoNode:
                LabelDomains(world, random);
                return;
            case 2:
                change.SetLabels = true;
                change.Labels.Add(new Label { Key = "rack", Value = $"r{random.Below(4)}" });
                break;
            case 3:
                change.Addresses.Add(machine.Address);
                change.Addresses.Add($"{machine.Name}-b:{7_400 + random.Below(3)}");
                break;
            default:
                change.Maintenance = random.Chance(0.6);
                break;
        }

        world.Fleet.Ask(
            new Command { RequiredLevel = FeatureLevels.Membership, NodeConfigure = change },
            outcome => world.Trace.Line(machine.Number, $"changing it to {change}: {outcome.Code} {outcome.Detail}"));
    }

    // The leader then moves votes to learners, amid the other faults.
    private static void LabelDomains(World world, RandomStream random)
    {
        foreach (Machine machine in world.Members)
        {
            Label domain = new() { Key = NodeLabels.FailureDomain, Value = $"r{random.Below(3)}" };
            NodeConfigure change = new() { Node = machine.Id.Value, Who = "operator", SetLabels = true, Labels = { domain } };
            world.Fleet.Ask(new Command { RequiredLevel = FeatureLevels.Membership, NodeConfigure = change }, static _ => { });
        }
    }
}
