using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Worlds;

/// <summary>Draws the quorum policy of a seed.</summary>
internal static class QuorumPlan
{
    public static QuorumPolicy Draw(RandomStream random, SeedPlan plan)
    {
        bool isTwoNode = plan.NodeCount == 2;

        // No shorter than it takes to notice a dead node with any timing that a change of the settings may bring, or with the plan's.
        TimeSpan patience = TimeSpan.FromMilliseconds(random.Between(3_050, 5_000));
        return new QuorumPolicy
        {
            VotersWanted = plan.Class switch
            {
                SeedClass.Shifts => random.Pick([2, 3, 3, 4, 5, 7]),
                SeedClass.Many => random.Pick([3, 5, 7]),
                _ => 7,
            },
            WaitForAll = isTwoNode || plan.Class == SeedClass.ColdStarts || (plan.Class == SeedClass.Shifts && random.Chance(0.15)),
            StartupFencing = random.Chance(plan.Class is SeedClass.ColdStarts or SeedClass.TwoNodes ? 0.5 : 1) ? StartupFencing.FenceUnseen : StartupFencing.AskOperator,
            LastManStanding = plan.Class is SeedClass.Shifts or SeedClass.ColdStarts && random.Chance(0.5),
            LastManStandingWindow = patience,
            TwoNode = isTwoNode,
            TwoNodeDelay = random.Chance(0.5) ? patience : TimeSpan.FromMilliseconds(random.Between(1_200, 2_000)),
            TwoNodePriority = isTwoNode && plan.Devices.HasWeights ? FencingPlan.WeightLabel : "",
            TwoNodeFavoured = random.Pick([NodeId.None, new NodeId(1), new NodeId(2)]),
        };
    }
}
