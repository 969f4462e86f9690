using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>One direction of a link stands still for up to a minute, and then delivers everything in order.</summary>
/// <param name="ofLocks">Only the lock managers' link is slow, and the daemons hear each other.</param>
internal sealed class SlowLink(bool ofLocks) : MembershipFault
{
    public override string Name => ofLocks ? "slow-lock-link" : "slow-link";

    public override double Rarity => ofLocks ? 0.5 : 2;

    public override double Share => 1;

    protected override void Strike(World world, RandomStream random)
    {
        // Behind several slow links at once, all users soon wait, and nothing moves or expires.
        if (world.LockLinks.Slow.HoldsAny && random.Chance(0.95))
        {
            return;
        }

        Machine from = Victim.Any(world, random);
        var to = (Machine)Victim.Other(world, random, from);

        // After a long one, most late messages are for a member that has been expelled. The short ones meet the same members.
        bool isLong = random.Chance(world.Plan.OutlastsSlowestLink ? 0.15 : 0.02);
        long span = Within(world, isLong ? random.Ms(5_000, 60_000) : random.LogMs(100, 5_000));
        if (from != to && ofLocks)
        {
            world.LockLinks.Hold(from, to, span);
        }
        else if (from != to)
        {
            world.Network.Slow.TryHold(from.Number, to.Number, span);
        }
    }
}
