using Cluster.Membership.Protocol;
using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

public sealed class GuardExtensionTests
{
    private static readonly TimeSpan s_extended = TimeSpan.FromSeconds(24);
    private readonly FencingRig _rig = new(size: 3);
    private readonly Machine _target;

    public GuardExtensionTests()
    {
        _target = _rig.Cluster.Followers[0];
        Assert.False(_target.Node.ExtendGuard(s_extended));
        _rig.Run(0.5);
        Assert.True(_target.Node.ExtendGuard(s_extended));
    }

    private ClusterState State => _rig.Cluster.Leader.Node.State;

    private NodeRecord Target => State.FindNode(_target.Id)!;

    [Theory]
    [InlineData(2, 5.4)]
    [InlineData(6, 5.4)]
    [InlineData(10, 9.4)]
    public void An_order_has_what_the_target_promised_whatever_the_tolerance_becomes(double tolerance, double expiredFor)
    {
        _rig.Disturb(_target, 1, cuts: true);
        _rig.SubmitTolerance(tolerance);
        _rig.Disturb(_target, 10, cuts: true);

        (_, double at, FenceOrder order) = Assert.Single(_rig.Orders);
        Assert.Equal((s_extended, TimeSpan.FromSeconds(47)), (order.Guard!.SelfFencing, order.Deadline));
        Assert.Equal(expiredFor, order.Guard.LeaseExpiredFor.TotalSeconds, 0.1);
        TimeSpan sinceOrder = TimeSpan.FromSeconds(_rig.Now - at);
        Assert.True(_target.Node.LeaseDeadline + order.Guard.LeaseExpiredFor < _rig.Cluster.Now - sinceOrder);
        Assert.Null(_target.Node.OutageToSurvive(_rig.Cluster.Now));

        NodeRecord restored = new Elsewhere(State).State.FindNode(_target.Id)!;
        Assert.Equal((s_extended, order.Guard.LeaseExpiredFor), (restored.SelfFencing, restored.LeaseExpiredFor));
    }

    [Fact]
    public void An_extension_does_not_count_while_its_end_is_under_way()
    {
        _target.Node.ExtendGuard(TimeSpan.Zero);
        _rig.Run(0.01);
        Assert.False(_target.Node.ExtendGuard(s_extended));
        _rig.Run(0.5);
        Assert.Equal((true, s_extended), (_target.Node.ExtendGuard(s_extended), Target.SelfFencing));

        _target.Node.ExtendGuard(TimeSpan.Zero);
        _rig.Run(0.5);

        Assert.Equal(TimeSpan.FromSeconds(15), Target.SelfFencing);
    }

    [Fact]
    public void Neither_another_daemon_nor_a_node_that_is_down_changes_the_promise()
    {
        var elsewhere = new Elsewhere(State);
        OutcomeCode Shorten(uint resumptions) => elsewhere.Apply(new Command
        {
            GuardExtend = new() { Node = Target.Id.Value, Incarnation = Target.Incarnation.Value, Resumptions = resumptions },
        }).Code;

        Assert.Equal(OutcomeCode.Stale, Shorten(resumptions: 1));
        elsewhere.Down(Target.Id.Value);
        Assert.Equal(OutcomeCode.Stale, Shorten(resumptions: 0));
    }

    [Theory]
    [InlineData("watchdog", 47)]
    [InlineData("poison-pill", 47)]
    [InlineData("ipmi", 20)]
    [InlineData("watchdog", 52, 25_000u)]
    [InlineData("ipmi", 25, 25_000u)]
    public void Only_a_device_that_waits_for_the_watchdog_gets_more_time(string agent, int deadline, uint ownMs = 0)
    {
        FenceDeviceConfig device = new() { Name = "d", Agent = agent, Level = 1, Targets = new() { Names = { Target.Name } } };
        if (ownMs > 0)
        {
            device.OffTimeoutMs = ownMs;
        }

        _rig.Submit(new Command { DeviceConfigure = new() { Device = device, Who = "ann" } });
        _rig.Disturb(_target, 7);

        FenceOrder order = Assert.Single(_rig.Orders).Order;
        Assert.Equal(("d", TimeSpan.FromSeconds(deadline)), (Assert.Single(order.Devices), order.Deadline));
    }

    [Fact]
    public void Nothing_is_extended_beside_an_older_release()
    {
        StallCluster cluster = new SilenceRig(level: FeatureLevels.EarnedEvidence).Cluster;
        cluster.Leader.Node.ExtendGuard(s_extended);
        cluster.Run(1);

        Assert.False(cluster.Leader.Node.ExtendGuard(s_extended));
        Assert.Null(cluster.Leader.Node.OutageToSurvive(cluster.Now));
        Assert.Equal(TimeSpan.FromSeconds(6.7), _target.Node.OutageToSurvive(_rig.Cluster.Now));
    }
}
