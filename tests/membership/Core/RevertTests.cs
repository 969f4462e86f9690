using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Node 1 is a virtual machine that is reverted with its memory, and so with its clock.</summary>
public sealed class RevertTests
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(20);

    [Fact]
    public void A_follower_ends_its_stays_and_believes_only_a_lease_that_it_has_asked_for_since()
    {
        NodeDriver driver = new(leads: false);
        driver.Log.Follow(new NodeId(2));
        driver.Run(s_step);
        driver.Commit(Command.Parser.ParseFrom(driver.Forwarded.Last().Data.Span));
        MonotonicTime asked = driver.Now;
        Grant(asked);

        driver.Node.MachineReverted(driver.Now);
        Grant(asked); // It lay in a socket when the snapshot was taken.
        driver.Run(s_step);

        Assert.Equal((asked, true), (driver.Node.LeaseDeadline, driver.Node.IsStoppedWithoutQuorum));
        Assert.Contains("reverted", Assert.Single(driver.StaysEnded), StringComparison.Ordinal);
        Grant(driver.Now);
        driver.Run(s_step);
        Assert.Equal((true, false), (driver.Node.LeaseDeadline > driver.Now, driver.Node.IsStoppedWithoutQuorum));

        void Grant(MonotonicTime stamp) =>
            driver.Receive(new LeaseGrant(new(2), new(1), driver.Node.Incarnation, stamp, new Incarnation(9)));
    }

    [Fact]
    public void A_leader_steps_down_and_loses_its_own_lease()
    {
        NodeDriver driver = new CutDriver().Driver;
        Assert.True(driver.Node.LeaseDeadline > driver.Now);

        driver.Node.MachineReverted(driver.Now);

        Assert.Equal((false, driver.Now), (driver.Log.Status.IsLeader, driver.Node.LeaseDeadline));
    }

    [Fact]
    public void A_node_that_is_no_member_has_nothing_to_end()
    {
        NodeDriver driver = new(leads: false);

        driver.Node.MachineReverted(driver.Now);
        driver.Run(s_step);

        Assert.Empty(driver.StaysEnded);
        Assert.Equal(MonotonicTime.DistantPast, driver.Node.LeaseDeadline);
    }
}
