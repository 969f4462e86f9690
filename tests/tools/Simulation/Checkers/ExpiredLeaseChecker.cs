using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L2: a group that accepts an expired lease waits for no node that is down. For S3 and S8, it records the members of such a
/// group whose lease was over by their own clock when their node was declared down.
/// </summary>
internal sealed class ExpiredLeaseChecker(World world, Facts facts) : Checker(world)
{
    public override string Rule => "L2";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first || clusterEvent.NodeDown is not { } down)
        {
            return;
        }

        foreach (ToyLockHolder process in facts.ProcessesOf(down.Incarnation).Where(each => Accepts(each.Group)))
        {
            // A machine that has rebooted has another clock.
            if (!process.Alive || process.Machine.Clock.Now >= process.LeaseDeadline)
            {
                facts.LeaveToItsLease(process);
            }
        }

        ClusterState state = at.Core.State;
        if (state.FeatureLevel >= FeatureLevels.Tolerance
            && state.Groups.Where(group => Accepts(group.Name)).SelectMany(group => group.Departed)
                .Any(each => !each.Clean && each.Member.Incarnation.Value == down.Incarnation))
        {
            Fail($"a group that accepts an expired lease waits for {down.Name}, which is down");
        }
    }

    private bool Accepts(string group) => World.Plan.RequiredEvidence(group) == Evidence.LeaseExpired;
}
